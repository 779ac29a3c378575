namespace Swarm.Sdk.Authoring;

/// <summary>The unvalidated settings of a block that runs its body for each file or line.</summary>
/// <param name="GathersSurvivors">Whether its join does without the items that did not succeed.</param>
/// <param name="KeyColumn">The column that names a line's activities, or null.</param>
internal readonly record struct ItemsDraft(bool GathersSurvivors, int? KeyColumn);
