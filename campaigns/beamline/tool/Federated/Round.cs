namespace Beamline.Federated;

/// <summary>The agreed model of a round.</summary>
/// <param name="Accepted">The beamlines whose updates it includes.</param>
internal sealed record Round(float[] Model, string[] Accepted);
