namespace Beamline;

/// <summary>Multinomial logistic regression on a frame's radial profile. A model is its array of weights.</summary>
internal static class Classifier
{
    public const int Phases = 4;
    public const int Weights = Phases * Features;

    private const int Features = 44;
    private const int InnerRadiusPixels = 18;
    private const double LearningRate = 0.1;

    private static readonly int[] s_binOfPixel =
    [
        .. Enumerable.Range(0, Detector.SizePixels * Detector.SizePixels)
            .Select(pixel => (int)Detector.RadiusOf(pixel) - InnerRadiusPixels),
    ];

    /// <summary>The mean count at each radius, scaled to a mean of 0 and a variance of 1.</summary>
    public static double[] FeaturesOf(GreyImage frame)
    {
        if (frame.SizePixels != Detector.SizePixels)
        {
            throw new InvalidDataException($"a frame must be {Detector.SizePixels} pixels wide");
        }

        double[] sums = new double[Features];
        int[] counts = new int[Features];
        for (int pixel = 0; pixel < frame.Pixels.Length; pixel++)
        {
            if (s_binOfPixel[pixel] is >= 0 and < Features and int bin)
            {
                sums[bin] += frame.Pixels[pixel];
                counts[bin]++;
            }
        }

        double[] profile = [.. sums.Zip(counts, (sum, count) => sum / count)];
        double mean = profile.Average();
        double deviation = Math.Max(1e-9, Math.Sqrt(profile.Average(value => Math.Pow(value - mean, 2))));
        return [.. profile.Select(value => (value - mean) / deviation)];
    }

    /// <summary>The probability of each phase.</summary>
    public static double[] Predict(float[] model, double[] features)
    {
        double[] scores = new double[Phases];
        for (int i = 0; i < Weights; i++)
        {
            scores[i / Features] += model[i] * features[i % Features];
        }

        double highest = scores.Max();
        double[] odds = [.. scores.Select(score => Math.Exp(score - highest))];
        double total = odds.Sum();
        return [.. odds.Select(value => value / total)];
    }

    /// <summary>The model after some steps of full-batch gradient descent on the cross-entropy.</summary>
    public static float[] Train(float[] start, IReadOnlyList<Example> examples, int steps)
    {
        float[] model = [.. start];
        for (int step = 0; step < steps; step++)
        {
            double[] gradient = new double[Weights];
            foreach (Example example in examples)
            {
                double[] error = Predict(model, example.Features);
                error[(int)example.Phase] -= 1;
                for (int i = 0; i < Weights; i++)
                {
                    gradient[i] += error[i / Features] * example.Features[i % Features];
                }
            }

            for (int i = 0; i < Weights; i++)
            {
                model[i] -= (float)(LearningRate * gradient[i] / examples.Count);
            }
        }

        return model;
    }

    /// <summary>The mean cross-entropy.</summary>
    public static double Loss(float[] model, IEnumerable<Example> examples) => examples.Average(
        example => -Math.Log(Math.Max(1e-12, Predict(model, example.Features)[(int)example.Phase])));

    /// <summary>The share of examples whose most probable phase is the true one.</summary>
    public static double Accuracy(float[] model, IEnumerable<Example> examples) => examples.Average(
        example => Predict(model, example.Features).Index().MaxBy(p => p.Item).Index == (int)example.Phase ? 1 : 0);
}
