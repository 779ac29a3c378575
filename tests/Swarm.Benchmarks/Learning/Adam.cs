using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace Swarm.Benchmarks.Learning;

/// <summary>The Adam optimizer (Kingma and Ba, ICLR 2015).</summary>
internal sealed class Adam(int count)
{
    private const float MeanDecay = 0.9f;
    private const float SquareDecay = 0.999f;

    /// <summary>The running means of the gradients.</summary>
    internal float[] Means { get; } = new float[count];

    /// <summary>The running means of their squares.</summary>
    internal float[] Squares { get; } = new float[count];

    /// <summary>Takes a step.</summary>
    /// <param name="weights">The weights.</param>
    /// <param name="gradients">Their gradients.</param>
    /// <param name="learningRate">The learning rate.</param>
    /// <param name="steps">The number of steps so far, including this one.</param>
    internal void Step(Span<float> weights, Span<float> gradients, double learningRate, long steps)
    {
        double rate = learningRate * Math.Sqrt(1 - Math.Pow(SquareDecay, steps)) / (1 - Math.Pow(MeanDecay, steps));
        Span<Vector512<float>> means = MemoryMarshal.Cast<float, Vector512<float>>(Means.AsSpan());
        Span<Vector512<float>> squares = MemoryMarshal.Cast<float, Vector512<float>>(Squares.AsSpan());
        Span<Vector512<float>> all = MemoryMarshal.Cast<float, Vector512<float>>(weights);
        Span<Vector512<float>> slopes = MemoryMarshal.Cast<float, Vector512<float>>(gradients);
        for (int at = 0; at < all.Length; at++)
        {
            means[at] += (slopes[at] - means[at]) * (1 - MeanDecay);
            squares[at] += ((slopes[at] * slopes[at]) - squares[at]) * (1 - SquareDecay);
            all[at] -= means[at] * (float)rate / (Vector512.Sqrt(squares[at]) + Vector512.Create(1e-8f));
        }
    }
}
