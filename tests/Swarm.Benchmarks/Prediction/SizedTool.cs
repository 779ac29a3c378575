using System.Buffers.Binary;
using System.Globalization;
using System.Text;

namespace Swarm.Benchmarks.Prediction;

/// <summary>A real program, with a generator of inputs for it.</summary>
/// <param name="Name">The name of its step.</param>
/// <param name="Smallest">The smallest number of reads or pixels.</param>
/// <param name="Generate">Writes the file <c>input</c> into a folder, and returns the command that reads it.</param>
internal sealed record SizedTool(string Name, int Smallest, Func<string, int, Random, string> Generate)
{
    private const int GenomeBases = 2_000_000;
    private const int ReadBases = 100;
    private const int FitsBlockBytes = 2880;

    private static readonly string s_genome = new(new Random(0).GetItems<char>("ACGT", GenomeBases));

    internal static IReadOnlyList<SizedTool> All { get; } =
        [new("bowtie2", 1_000, Reads), new("samtools", 10_000, Alignments), new("montage", 60_000, Image)];

    /// <summary>Writes the reference, and returns the command that indexes it.</summary>
    internal static string Prepare(string folder)
    {
        File.WriteAllText($"{folder}/genome.fa", $">chr\n{s_genome}\n");
        return $"bowtie2-build -q '{folder}/genome.fa' '{folder}/genome' >/dev/null 2>&1";
    }

    private static string Reads(string folder, int count, Random random)
    {
        File.WriteAllLines($"{folder}/input", Enumerable.Range(0, count).Select(
            i => $"@r{i}\n{ReadAt(random.Next(GenomeBases - ReadBases), random)}\n+\n{Qualities(random)}"));
        return $"bowtie2 -x '{folder}/genome' -U input -S out.sam";
    }

    private static string Alignments(string folder, int count, Random random)
    {
        File.WriteAllLines(
            $"{folder}/input",
            Enumerable.Range(0, count).Select(i => (Number: i, Start: random.Next(GenomeBases - ReadBases)))
                .Select(one => $"r{one.Number}\t0\tchr\t{one.Start + 1}\t42\t{ReadBases}M\t*\t0\t0\t"
                    + $"{ReadAt(one.Start, random)}\t{Qualities(random)}")
                .Prepend($"@SQ\tSN:chr\tLN:{GenomeBases}"));
        return "samtools sort -o out.bam input";
    }

    // Noise in a tangent projection, which is turned by 30 degrees.
    private static string Image(string folder, int pixels, Random random)
    {
        int side = (int)Math.Sqrt(pixels);
        File.WriteAllLines($"{folder}/target.hdr", Header(side * 3 / 2, 30));
        byte[] header = Encoding.ASCII.GetBytes(
            string.Concat(Header(side, 0).Select(card => card.PadRight(80))).PadRight(FitsBlockBytes));
        byte[] data = new byte[((side * side * sizeof(double) / FitsBlockBytes) + 1) * FitsBlockBytes];
        for (int i = 0; i < side * side; i++)
        {
            BinaryPrimitives.WriteDoubleBigEndian(data.AsSpan(i * sizeof(double)), random.NextDouble());
        }

        File.WriteAllBytes($"{folder}/input", [.. header, .. data]);
        return $"mProjectPP input out.fits '{folder}/target.hdr'";
    }

    private static IEnumerable<string> Header(int side, int degrees) => new (string Key, object Value)[]
    {
        ("SIMPLE", "T"), ("BITPIX", -64), ("NAXIS", 2), ("NAXIS1", side), ("NAXIS2", side),
        ("CTYPE1", "'RA---TAN'"), ("CTYPE2", "'DEC--TAN'"), ("EQUINOX", 2000), ("CRVAL1", 180), ("CRVAL2", 30),
        ("CRPIX1", side / 2), ("CRPIX2", side / 2), ("CDELT1", -0.0003), ("CDELT2", 0.0003), ("CROTA2", degrees),
    }.Select(card => string.Create(CultureInfo.InvariantCulture, $"{card.Key,-8}= {card.Value,20}")).Append("END");

    // With one wrong base.
    private static string ReadAt(int start, Random random)
    {
        char[] read = s_genome.ToCharArray(start, ReadBases);
        read[random.Next(ReadBases)] = "ACGT"[random.Next(4)];
        return new string(read);
    }

    private static string Qualities(Random random) => new(random.GetItems<char>("FFFFFF:,", ReadBases));
}
