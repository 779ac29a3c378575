using System.Collections.Immutable;
using Swarm.TestCampaign;

namespace Swarm.EndToEndTests.Histories;

/// <summary>One run, resume, retry or firing in a history, with the state of the user's files at that time.</summary>
internal sealed record Round
{
    /// <summary>The name and tag of the agent that is never harmed.</summary>
    internal const string Founder = "a";

    /// <summary>The tag of the agent that is harmed.</summary>
    internal const string Victim = "b";

    /// <summary>The folder beside the campaign file with the items of the fan-outs.</summary>
    internal const string ListFolder = "lists";

    /// <summary>The user's files that are write-protected, and are read at the founder instead of bundled.</summary>
    internal const string ProtectedFolder = "data/protected";

    /// <summary>The destination of transfers that has a file in its way while the round is broken.</summary>
    internal const string BlockedFolder = "blocked";

    /// <summary>Ends the name of an approval that is rejected while the round is broken.</summary>
    internal const string RejectedSuffix = "-veto";

    internal Verb Verb { get; init; }

    /// <summary>Whether its campaign neither continues nor resumes an earlier one.</summary>
    internal bool IsFresh => Verb is Verb.Run or Verb.Trigger;

    /// <summary>The campaign. The destination of a transfer is a path below <see cref="FolderOf"/>.</summary>
    internal ImmutableList<Step> Steps { get; init; } = [];

    /// <summary>The steps, also those in bodies.</summary>
    internal IEnumerable<Step> AllSteps => Steps.SelectMany(step => step.Flatten());

    /// <summary>The files beside the campaign file.</summary>
    internal ImmutableDictionary<string, string> Files { get; init; } = ImmutableDictionary<string, string>.Empty;

    internal int ToolVersion { get; init; }

    /// <summary>Whether the cause of failures is still there: for scripts, the file <c>OUTSIDE/broken</c>.</summary>
    internal bool IsBroken { get; init; } = true;

    /// <summary>Whether all rounds save and publish to the same folders.</summary>
    internal bool SharesFolders { get; init; }

    /// <summary>Whether all versions of the user's files have one modification time, a whole second.</summary>
    internal bool HasWholeSeconds { get; init; }

    /// <summary>Whether the user first edits a file in the results folder.</summary>
    internal bool EditsResult { get; init; }

    /// <summary>Whether the campaign file is really compiled.</summary>
    internal bool IsCompiled { get; init; }

    internal ImmutableList<Harm> HarmsBefore { get; init; } = [];

    /// <summary>What happens when a step of this name first reaches its pause.</summary>
    internal ImmutableDictionary<string, Harm> HarmsDuring { get; init; } = ImmutableDictionary<string, Harm>.Empty;

    /// <summary>Whether each agent leaves its programs to a worker.</summary>
    internal bool HasWorkers { get; init; }

    internal bool Rejects(string approval) => IsBroken && approval.EndsWith(RejectedSuffix, StringComparison.Ordinal);

    /// <summary>The name of the folders for results and transfers, if this is the round of that number.</summary>
    internal string FolderOf(int number) => SharesFolders ? "all" : $"round{number}";

    /// <summary>The program that awaits its steps, which a round has in place of <see cref="Steps"/>.</summary>
    internal ImmutableList<Move> Moves { get; init; } = [];

    /// <summary>Whether the swarm runs that program from the start.</summary>
    internal bool IsDetached { get; init; }

    internal bool HarmsAgents => !HarmsBefore.IsEmpty || !HarmsDuring.Values.All(IsOfProgram);

    internal IEnumerable<KeyValuePair<string, Harm>> HarmsIn(Move move) =>
        HarmsDuring.Where(harm => harm.Key.StartsWith($"{move.Name}-", StringComparison.Ordinal));

    internal static bool IsOfProgram(Harm harm) => harm is Harm.KillProgram or Harm.Interrupt or Harm.HandOver;
}
