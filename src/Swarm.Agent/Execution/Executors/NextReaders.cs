using Swarm.Agent.Programs;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging.Inputs;
using Swarm.Core.Messages;

namespace Swarm.Agent.Execution.Executors;

/// <summary>Predicts which outputs of an attempt need a shared copy on this agent as soon as it ends.</summary>
/// <remarks>A wrong prediction costs time, and changes no result.</remarks>
internal static class NextReaders
{
    /// <summary>Whether an activity that waits only for this one may run here and reads a file from a copy.</summary>
    /// <param name="order">The attempt that writes the file.</param>
    /// <param name="agent">This agent.</param>
    /// <param name="path">The file's path from the output directory.</param>
    internal static bool NeedCopy(RunOrder order, LocalAgentInfo agent, string path)
    {
        CampaignGraph graph = order.Graph;
        HashSet<int> finished = [order.Activity.Index, .. graph.Parents(order.Activity.Index)];

        // A reader of an array gets the stored file itself.
        return !FunctionCalls.IsArray(path) && graph.Children(order.Activity.Index).ToArray().Any(child =>
            graph.Activities[child] is var reader && reader.Inputs.Any(Reads) && agent.Matches(reader.Placement)
            && !PluginTraits.StartsNoProgram(reader) && reader.Plugin != Expansion.Plugin
            && !UnlockingCommand.Is(reader) && finished.IsSupersetOf(graph.Parents(child).ToArray()));

        // A reference may omit the name of the declared output.
        bool Reads(ActivityInput input) => input is { IsReadOnly: false, IsWritable: false, Ref: DataRef.Output output }
            && output.Activity == order.Spec.Name
            && (output.Path.Length == 0 || $"/{path}/".Contains($"/{output.Path}/", StringComparison.Ordinal));
    }
}
