using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace Swarm.Benchmarks.Learning;

/// <summary>A matrix with 64 columns, and the operations that training needs.</summary>
internal sealed class FloatMatrix
{
    internal const int Width = 64;
    private const int TileRows = 8;

    private float[] _cells = [];

    /// <summary>How many rows are in use.</summary>
    internal int Rows { get; private set; }

    internal Span<float> Cells => _cells.AsSpan(0, Rows * Width);

    internal Span<float> Row(int row) => _cells.AsSpan(row * Width, Width);

    /// <summary>Resizes to the given number of rows, all zero.</summary>
    internal FloatMatrix Clear(int rows)
    {
        // Rows are multiplied eight at a time, so the padding must be zero too.
        int whole = (rows + TileRows - 1) / TileRows * TileRows * Width;
        if (_cells.Length < whole)
        {
            _cells = new float[whole * 2];
        }

        Array.Clear(_cells, 0, whole);
        Rows = rows;
        return this;
    }

    /// <summary>Copies another matrix.</summary>
    internal FloatMatrix CopyFrom(FloatMatrix other)
    {
        Clear(other.Rows);
        other.Cells.CopyTo(Cells);
        return this;
    }

    /// <summary>Adds the product of a table and some weights.</summary>
    internal FloatMatrix AddProduct(FloatMatrix inputs, ReadOnlySpan<float> weights)
    {
        for (int row = 0; row < inputs.Rows; row += TileRows)
        {
            Multiply(inputs._cells.AsSpan(row * Width), (Width, 1), weights, _cells.AsSpan(row * Width));
        }

        return this;
    }

    /// <summary>Accumulates weight gradients from inputs and output gradients.</summary>
    internal static void AddGradients(FloatMatrix inputs, FloatMatrix outputs, Span<float> gradients)
    {
        for (int row = 0; row < Width; row += TileRows)
        {
            Multiply(inputs._cells.AsSpan(row), (1, Width), outputs.Cells, gradients[(row * Width)..]);
        }
    }

    /// <summary>Adds one row to another, times a factor.</summary>
    internal static void Add(ReadOnlySpan<float> from, float factor, Span<float> to)
    {
        Vector512<float> times = Vector512.Create(factor);
        for (int at = 0; at < Width; at += Vector512<float>.Count)
        {
            Vector512.FusedMultiplyAdd(
                Vector512.Create(from[at..]), times, Vector512.Create((ReadOnlySpan<float>)to[at..])).CopyTo(to[at..]);
        }
    }

    /// <summary>The dot product of two rows.</summary>
    internal static float Dot(ReadOnlySpan<float> a, ReadOnlySpan<float> b)
    {
        Vector512<float> sum = Vector512<float>.Zero;
        for (int at = 0; at < Width; at += Vector512<float>.Count)
        {
            sum = Vector512.FusedMultiplyAdd(Vector512.Create(a[at..]), Vector512.Create(b[at..]), sum);
        }

        return Vector512.Sum(sum);
    }

    /// <summary>Applies ReLU.</summary>
    internal void Rectify() => Rectify(Cells);

    /// <summary>The same for one row.</summary>
    internal static void Rectify(Span<float> row)
    {
        foreach (ref Vector512<float> some in MemoryMarshal.Cast<float, Vector512<float>>(row))
        {
            some = Vector512.Max(some, Vector512<float>.Zero);
        }
    }

    /// <summary>Applies the ReLU gradient: zeroes the cells whose output was not positive.</summary>
    internal void RectifyLike(FloatMatrix outputs) => RectifyLike(Cells, outputs.Cells);

    /// <summary>The same for one row.</summary>
    internal static void RectifyLike(Span<float> gradients, Span<float> outputs)
    {
        Span<Vector512<float>> all = MemoryMarshal.Cast<float, Vector512<float>>(gradients);
        Span<Vector512<float>> passed = MemoryMarshal.Cast<float, Vector512<float>>(outputs);
        for (int at = 0; at < all.Length; at++)
        {
            all[at] &= Vector512.GreaterThan(passed[at], Vector512<float>.Zero);
        }
    }

    // Computes tiles of 8 rows by 16 columns, which fit in the registers.
    private static void Multiply(
        ReadOnlySpan<float> inputs, (nuint Row, nuint Column) step, ReadOnlySpan<float> weights, Span<float> results)
    {
        (nuint row, nuint column) = step;
        for (int at = 0; at < Width; at += Vector512<float>.Count)
        {
            ref float x = ref MemoryMarshal.GetReference(inputs);
            ref float w = ref MemoryMarshal.GetReference(weights[at..]);
            ref float y = ref MemoryMarshal.GetReference(results[at..]);
            Vector512<float> a = Vector512.LoadUnsafe(ref y);
            Vector512<float> b = Vector512.LoadUnsafe(ref y, Width);
            Vector512<float> c = Vector512.LoadUnsafe(ref y, 2 * Width);
            Vector512<float> d = Vector512.LoadUnsafe(ref y, 3 * Width);
            Vector512<float> e = Vector512.LoadUnsafe(ref y, 4 * Width);
            Vector512<float> f = Vector512.LoadUnsafe(ref y, 5 * Width);
            Vector512<float> g = Vector512.LoadUnsafe(ref y, 6 * Width);
            Vector512<float> h = Vector512.LoadUnsafe(ref y, 7 * Width);
            for (int left = weights.Length / Width; left > 0; left--)
            {
                Vector512<float> own = Vector512.LoadUnsafe(ref w);
                ref float z = ref Unsafe.Add(ref x, 4 * row);
                a = Vector512.FusedMultiplyAdd(own, Vector512.Create(x), a);
                b = Vector512.FusedMultiplyAdd(own, Vector512.Create(Unsafe.Add(ref x, row)), b);
                c = Vector512.FusedMultiplyAdd(own, Vector512.Create(Unsafe.Add(ref x, 2 * row)), c);
                d = Vector512.FusedMultiplyAdd(own, Vector512.Create(Unsafe.Add(ref x, 3 * row)), d);
                e = Vector512.FusedMultiplyAdd(own, Vector512.Create(z), e);
                f = Vector512.FusedMultiplyAdd(own, Vector512.Create(Unsafe.Add(ref z, row)), f);
                g = Vector512.FusedMultiplyAdd(own, Vector512.Create(Unsafe.Add(ref z, 2 * row)), g);
                h = Vector512.FusedMultiplyAdd(own, Vector512.Create(Unsafe.Add(ref z, 3 * row)), h);
                x = ref Unsafe.Add(ref x, column);
                w = ref Unsafe.Add(ref w, Width);
            }

            a.StoreUnsafe(ref y);
            b.StoreUnsafe(ref y, Width);
            c.StoreUnsafe(ref y, 2 * Width);
            d.StoreUnsafe(ref y, 3 * Width);
            e.StoreUnsafe(ref y, 4 * Width);
            f.StoreUnsafe(ref y, 5 * Width);
            g.StoreUnsafe(ref y, 6 * Width);
            h.StoreUnsafe(ref y, 7 * Width);
        }
    }
}
