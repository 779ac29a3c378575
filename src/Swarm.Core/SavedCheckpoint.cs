namespace Swarm.Core;

/// <summary>The files that an unfinished attempt saved for the next one.</summary>
/// <param name="Files">The files, by their paths below the working directory.</param>
/// <param name="Inputs">A digest of the attempt's inputs. An attempt with other inputs starts from the beginning.</param>
public sealed record SavedCheckpoint(OutputManifest Files, Digest Inputs);
