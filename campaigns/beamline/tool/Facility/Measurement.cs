namespace Beamline.Facility;

/// <summary>A classified frame.</summary>
/// <param name="Inclusion">The probability that the sample has the inclusion's phase there.</param>
internal sealed record Measurement(Position At, double Inclusion);
