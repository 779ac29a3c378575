using System.Runtime.Intrinsics;

namespace Microscopy;

/// <summary>The two loops that take most of the time. The width is fixed, so every machine adds in one order.</summary>
internal static class Vectors
{
    private const int Width = 4;

    /// <summary>The sum of the products of two equally long rows.</summary>
    public static double Dot(ReadOnlySpan<double> left, ReadOnlySpan<double> right)
    {
        Vector256<double> sums = Vector256<double>.Zero;
        for (; left.Length >= Width; left = left[Width..], right = right[Width..])
        {
            sums += Vector256.Create(left) * Vector256.Create(right);
        }

        double sum = sums[0] + sums[1] + sums[2] + sums[3];
        for (int i = 0; i < left.Length; i++)
        {
            sum += left[i] * right[i];
        }

        return sum;
    }

    /// <summary>Adds a multiple of a row to the start of another.</summary>
    public static void AddScaled(Span<double> sums, double factor, ReadOnlySpan<double> row)
    {
        for (; row.Length >= Width; row = row[Width..], sums = sums[Width..])
        {
            (Vector256.Create<double>(sums) + (Vector256.Create(row) * factor)).CopyTo(sums);
        }

        for (int i = 0; i < row.Length; i++)
        {
            sums[i] += factor * row[i];
        }
    }
}
