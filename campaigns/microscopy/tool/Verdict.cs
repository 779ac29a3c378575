namespace Microscopy;

/// <summary>The selected detector with its name, metric and scores.</summary>
internal sealed record Verdict(string Model, string Metric, Scores Scores, DetectorModel Detector);
