using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Sdk.Wire;

/// <summary>What the program of a campaign has added to it so far.</summary>
internal sealed class RecordedProgram(V1.ProgramPage whole)
{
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

    internal IEnumerable<RecordedStep> Steps => whole.Steps.Select(
        (name, i) => new RecordedStep(name, whole.Declarations[i], i < whole.Horizons.Count ? whole.Horizons[i] : 0));

    internal IEnumerable<CarriedFile> Files => whole.Files.Select(ModelCodec.Decode);

    /// <summary>The declarations of the steps that had ended in the campaigns that it resumes, in that order.</summary>
    internal IReadOnlyList<long> EarlierEnds => whole.EarlierEnds;
}
