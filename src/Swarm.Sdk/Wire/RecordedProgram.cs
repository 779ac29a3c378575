using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Sdk.Wire;

/// <summary>What the program of a campaign has added to it so far.</summary>
internal sealed class RecordedProgram(V1.ProgramPage whole)
{
    /// <summary>Whether it was read for an edited program that is to continue it.</summary>
    internal bool IsPast { get; init; }

    internal ProgramState State => (ProgramState)whole.State;

    /// <summary>Whether an agent runs the program.</summary>
    internal bool InSwarm => whole.InSwarm;

    /// <summary>The number of the last append.</summary>
    internal int Appends => whole.Appends;

    /// <summary>The run of the program that made it.</summary>
    internal long Writer => whole.Writer;

    /// <summary>The number of the campaign's last event.</summary>
    internal long LastChange => whole.LastChange;

    /// <summary>Whether the swarm's protocol keeps what the program had seen when it added a step.</summary>
    internal bool KeepsSeen => whole.KeepsSeen;

    internal IEnumerable<RecordedStep> Steps => whole.Steps.Select((name, i) => new RecordedStep(
        name, whole.Declarations[i], whole.Horizons.ElementAtOrDefault(i), whole.Decisions.ElementAtOrDefault(i)));

    /// <summary>Those that the program has to add again.</summary>
    internal IEnumerable<RecordedStep> Required =>
        IsPast ? Steps.Where(step => long.IsOddInteger(step.Decision)).TakeWhile(step => Stays(step.Name)) : Steps;

    /// <summary>The steps that stand in the campaign which it continues.</summary>
    internal IEnumerable<string> Past => whole.Past.TakeWhile(Stays);

    /// <summary>Those and the set-ups of that campaign, in the order of their ends.</summary>
    internal IReadOnlyList<string> PastEnds => whole.PastEnds;

    internal IEnumerable<CampaignEvent> PastFailures => whole.PastFailures.Select(CampaignMapper.Of);

    /// <summary>The campaign to continue instead, because this resume has not got as far; empty for none.</summary>
    internal string FullerPast => whole.FullerPast;

    /// <summary>Whether a safe stop has begun.</summary>
    internal bool IsStopping => whole.Stopping;

    /// <summary>The first completed step that has cleaned up without a declared set-up; empty for none.</summary>
    internal string LooseCleanUp => whole.LooseCleanUp;

    internal IEnumerable<CarriedFile> Files => whole.Files.Select(ModelCodec.Decode);

    /// <summary>The declarations of the steps that had ended in the campaigns that it resumes, in that order.</summary>
    internal IReadOnlyList<long> EarlierEnds => whole.EarlierEnds;

    // A step that runs again may lead the program elsewhere, so the past ends before it.
    private static bool Stays(string step) => !Authoring.LaunchRequest.OfProcess.Pipeline.Rerun.Contains(step);
}
