using System.Runtime.Intrinsics;
using System.Text;
using Swarm.Core.Primitives;

namespace Swarm.Overlay.Learned;

/// <summary>
/// The trained weights in fixed point (units of 1/512), so that every machine computes the same result, which floating
/// point does not guarantee. Each weight has twelve bits and is written as two characters.
/// </summary>
internal sealed class PolicyWeights
{
    /// <summary>The size of a node embedding.</summary>
    internal const int Width = 64;

    // With this limit, three layers' sums of 64 products with inputs up to 4,095 fit in 31 bits.
    private const int MaxWeight = 2047;
    private const int UnitBits = 9;
    private const string Damaged =
        "the learned weights are damaged: regenerate them as described in docs/design/overlay.md";
    private const string Digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

    private readonly int[] _weights;

    private PolicyWeights(int[] weights) => _weights = weights;

    /// <summary>Quantizes trained weights.</summary>
    internal static PolicyWeights Of(ReadOnlySpan<float> learned)
    {
        int[] weights = new int[learned.Length];
        for (int at = 0; at < weights.Length; at++)
        {
            weights[at] = Math.Clamp((int)MathF.Round(learned[at] * (1 << UnitBits)), -MaxWeight, MaxWeight);
        }

        return new PolicyWeights(weights);
    }

    /// <summary>Parses the output of <see cref="ToString"/>.</summary>
    /// <param name="text">The weights, in lines of any length.</param>
    /// <param name="digest">Their expected <see cref="Digest"/>.</param>
    /// <exception cref="InvariantViolationException">They are corrupt.</exception>
    internal static PolicyWeights Parse(string text, string digest)
    {
        string digits = text.ReplaceLineEndings("");
        Invariant.That(digits.Length == 2 * PolicyLayer.AllRows * Width && digits.All(Digits.Contains), Damaged);
        PolicyWeights read = new([.. digits.Chunk(2).Select(
            two => (Digits.IndexOf(two[0]) << 6) + Digits.IndexOf(two[1]) - MaxWeight - 1)]);
        Invariant.That(read.Digest().ToString() == digest, Damaged);
        return read;
    }

    /// <summary>The SHA-256 of the weights.</summary>
    internal Digest Digest() => new CanonicalBytes("swarm policy").Add(ToString()).Digest();

    /// <inheritdoc/>
    public override string ToString()
    {
        StringBuilder text = new(2 * _weights.Length);
        foreach (int weight in _weights)
        {
            int bits = weight + MaxWeight + 1;
            text.Append(Digits[bits >> 6]).Append(Digits[bits & 63]);
        }

        return text.ToString();
    }

    /// <summary>The weights of a layer, in row-major order.</summary>
    internal ReadOnlySpan<int> Of(PolicyLayer layer) => _weights.AsSpan(layer.Start * Width, layer.Rows * Width);

    /// <summary>Adds the product of a layer and an input vector to the sums.</summary>
    internal void Add(PolicyLayer layer, ReadOnlySpan<int> numbers, Span<int> sums)
    {
        ReadOnlySpan<int> weights = Of(layer);
        Vector512<int> a = Vector512.Create<int>(sums);
        Vector512<int> b = Vector512.Create<int>(sums[16..]);
        Vector512<int> c = Vector512.Create<int>(sums[32..]);
        Vector512<int> d = Vector512.Create<int>(sums[48..]);
        for (int row = 0; row < numbers.Length; row++)
        {
            int number = numbers[row];
            if (number != 0)
            {
                ReadOnlySpan<int> own = weights.Slice(row * Width, Width);
                a += Vector512.Create(own) * number;
                b += Vector512.Create(own[16..]) * number;
                c += Vector512.Create(own[32..]) * number;
                d += Vector512.Create(own[48..]) * number;
            }
        }

        a.CopyTo(sums);
        b.CopyTo(sums[16..]);
        c.CopyTo(sums[32..]);
        d.CopyTo(sums[48..]);
    }

    /// <summary>Removes the fixed-point scale and applies a capped ReLU.</summary>
    internal static Vector512<int> Rectified(Vector512<int> sums) => Vector512.Min(
        Vector512.Max(sums >> UnitBits, Vector512<int>.Zero), Vector512.Create(LatencyScale.Max));

    /// <summary>Applies <see cref="Rectified"/> to a whole row, in place.</summary>
    internal static void Rectify(Span<int> sums)
    {
        for (int at = 0; at < Width; at += Vector512<int>.Count)
        {
            Rectified(Vector512.Create<int>(sums[at..])).CopyTo(sums[at..]);
        }
    }
}
