namespace Swarm.Core.Messages;

/// <summary>The files that an unfinished attempt saved for the next one.</summary>
/// <param name="Files">The files, by their paths as the checkpoint policy names them.</param>
/// <param name="Inputs">A digest of the attempt's inputs. An attempt with other inputs does not use it.</param>
public sealed record SavedCheckpoint(OutputManifest Files, Digest Inputs);
