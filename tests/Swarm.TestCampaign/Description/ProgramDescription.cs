using System.Text.Json;

namespace Swarm.TestCampaign;

/// <summary>A program that awaits its steps as data, so that a test can generate it without compiling it.</summary>
/// <param name="Moves">What it does.</param>
/// <param name="Outside">A folder outside the swarm, for the records of the program and its steps.</param>
/// <param name="Tag">The tag of the agent for the detached program and most steps; null for any agent.</param>
internal sealed record ProgramDescription(IReadOnlyList<Move> Moves, string Outside, string? Tag)
{
    /// <summary>The extension of the files in <see cref="Outside"/> in which each run notes what it sees.</summary>
    internal const string NotesExtension = ".notes";

    internal static ProgramDescription Parse(string json) => JsonSerializer.Deserialize<ProgramDescription>(json)!;

    internal string ToJson() => JsonSerializer.Serialize(this);
}
