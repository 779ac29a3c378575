# Writes one simulated exposure as a 16-bit FITS image. Variables: side, row, column.
# Each exposure has its own pointing, rotation, noise and tilted background. Sky coordinates are in pixels.

# Park and Miller's generator gives the same numbers in every awk.
function random() { seed = seed * 16807 % 2147483647; return seed / 2147483647 }

function card(key, value) { printf "%-80s", sprintf("%-8s= %" (value ~ /^'/ ? "-" : "") "20s", key, value); bytes += 80 }

function pad(code) { for (; bytes % 2880; bytes++) printf "%c", code }

function galaxy(x, y,    u, v, r, arms) {
    u = 0.8 * x + 0.6 * y
    v = (0.8 * y - 0.6 * x) / 0.62
    r = sqrt(u * u + v * v) / (side * 17) + 0.001
    arms = (1 + cos(2 * atan2(v, u) - 5 * log(r))) / 2
    return 2500 * exp(-6 * r) + 700 * exp(-r) * (0.25 + arms ^ 3 * r / (r + 0.3))
}

BEGIN {
    size = 200; step = 150; degrees = 0.0003; pi = atan2(0, -1)
    seed = 1000 * row + 37 * column; random(); random()
    x0 = (column - (side + 1) / 2) * step + 10 * random() - 5
    y0 = (row - (side + 1) / 2) * step + 10 * random() - 5
    angle = 12 * random() - 6; c = cos(angle * pi / 180); s = sin(angle * pi / 180)
    level = 1000 + 300 * random(); tiltX = 0.2 * random() - 0.1; tiltY = 0.2 * random() - 0.1
    middle = (size + 1) / 2

    # All exposures see the same stars.
    own = seed; seed = 20260101
    for (star = 0; star < 45 * side * side; star++) {
        x = (random() - 0.5) * (side + 1) * step - x0; y = (random() - 0.5) * (side + 1) * step - y0
        peak = 60 / (random() + 0.01)
        px = middle + c * x - s * y; py = middle + s * x + c * y
        for (j = int(py) - 6; j <= py + 6; j++)
            for (i = int(px) - 6; i <= px + 6; i++)
                stars[i, j] += peak * exp(-((i - px) ^ 2 + (j - py) ^ 2) / 3)
    }
    seed = own

    card("SIMPLE", "T"); card("BITPIX", 16); card("NAXIS", 2); card("NAXIS1", size); card("NAXIS2", size)
    card("CTYPE1", "'RA---TAN'"); card("CTYPE2", "'DEC--TAN'"); card("EQUINOX", "2000.0")
    card("CRVAL1", sprintf("%.9f", 150 - x0 * degrees)); card("CRVAL2", sprintf("%.9f", y0 * degrees))
    card("CRPIX1", middle); card("CRPIX2", middle); card("CDELT1", -degrees); card("CDELT2", degrees)
    card("CROTA2", sprintf("%.9f", angle))
    printf "END"; bytes += 3; pad(32)

    for (j = 1; j <= size; j++)
        for (i = 1; i <= size; i++) {
            dx = i - middle; dy = j - middle
            value = galaxy(x0 + c * dx + s * dy, y0 - s * dx + c * dy) + ((i, j) in stars ? stars[i, j] : 0)
            value = int(value + level + tiltX * dx + tiltY * dy + 8 * (random() + random() - 1))
            printf "%c%c", int(value / 256), value % 256; bytes += 2
        }
    pad(0)
}
