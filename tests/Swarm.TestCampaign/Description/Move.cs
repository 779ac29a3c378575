namespace Swarm.TestCampaign;

/// <summary>A passage of a <see cref="GrowingProgram"/>.</summary>
/// <param name="Name">The beginning of its steps' names, of which the first two end in <c>-0</c> and <c>-1</c>.</param>
/// <param name="Kind">What it does.</param>
/// <param name="Count">Its number of rounds or parallel steps, at least 2.</param>
internal sealed record Move(string Name, MoveKind Kind, int Count);
