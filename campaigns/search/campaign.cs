#!/usr/bin/env -S swarm campaign run
using Swarm.Sdk;

var c = new Campaign("search");
var scan = c.Step("scan").Call(Scan, 50_000);
var grid = from rate in new[] { 0.01, 0.1, 1, 10 } from epochs in new[] { 10, 100, 1000 } select (rate, epochs);
var fits = c.Step("fit").Map(grid, trial => Train(scan.Value, trial.rate, trial.epochs));
var best = c.Step("best").Call(all => all.MinBy(fit => fit.Loss), fits);
await c.DispatchAsync();
Console.WriteLine(await best);

// A simulated detector: atoms are brighter than the background, and both are noisy.
static (double[] Pixels, bool[] IsAtom) Scan(int size)
{
    var random = new Random(1);
    bool[] isAtom = [.. Enumerable.Range(0, size).Select(_ => random.NextDouble() < 0.2)];
    return ([.. isAtom.Select(atom => (atom ? 2 : 0) + (3 * (random.NextDouble() - random.NextDouble())))], isAtom);
}

// Logistic regression by gradient descent on the even pixels. The loss is the mean squared error on the odd ones.
static Fit Train((double[] Pixels, bool[] IsAtom) scan, double rate, int epochs)
{
    double weight = 0, bias = 0;
    double Error(int i) => (1 / (1 + Math.Exp(-((weight * scan.Pixels[i]) + bias)))) - (scan.IsAtom[i] ? 1 : 0);
    double Mean(int first, Func<int, double> of) =>
        Enumerable.Range(0, scan.Pixels.Length / 2).Average(i => of((2 * i) + first));
    for (int epoch = 0; epoch < epochs; epoch++)
    {
        (weight, bias) = (weight - (rate * Mean(0, i => Error(i) * scan.Pixels[i])), bias - (rate * Mean(0, Error)));
    }

    return new Fit(rate, epochs, Math.Round(Mean(1, i => Error(i) * Error(i)), 5));
}

internal sealed record Fit(double Rate, int Epochs, double Loss);
