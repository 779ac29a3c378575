namespace Beamline.Facility;

/// <summary>The state of a scan, and the decision that the instrument waits for.</summary>
/// <param name="Frames">The number of frames decided on, rejected ones included.</param>
/// <param name="Next">Where to measure next.</param>
internal sealed record ScanPlan(int Frames, Position Next, Measurement[] Measurements);
