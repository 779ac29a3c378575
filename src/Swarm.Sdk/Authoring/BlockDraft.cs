namespace Swarm.Sdk.Authoring;

/// <summary>The unvalidated generator of a block, which is a generator and its join.</summary>
/// <param name="Expansion">Its settings, without the bodies.</param>
/// <param name="Source">The output that it reads; null for a loop.</param>
/// <param name="Body">What it adds; null for a sub-campaign file.</param>
/// <param name="Otherwise">What it adds if its condition is false, or null.</param>
internal sealed record BlockDraft(Expansion Expansion, DataRef.Output? Source, BodyDraft? Body, BodyDraft? Otherwise);
