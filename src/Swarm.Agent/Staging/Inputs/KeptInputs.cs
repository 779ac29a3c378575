using System.Runtime.CompilerServices;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>Finds the paths and staged files that a campaign keeps at this site.</summary>
internal static class KeptInputs
{
    private static readonly ConditionalWeakTable<CampaignGraph, IReadOnlyList<string>> s_paths = [];

    /// <inheritdoc cref="KeptData.PathsOf(CampaignGraph)"/>
    internal static IReadOnlyList<string> PathsOf(CampaignGraph graph) =>
        graph.Settings.KeptAtSite.Count == 0 ? [] : s_paths.GetValue(graph, KeptData.PathsOf);

    /// <summary>Records which of an attempt's staged files are kept.</summary>
    internal static void Note(Workspace workspace, IReadOnlyList<PlannedFile>[] plans, RealPathGuard guard)
    {
        RunOrder order = workspace.Order;

        // A folder has no links that lead out of it, so one of its files tells where it is.
        bool IsKept(ActivityInput input, IReadOnlyList<PlannedFile> files) =>
            KeptData.IsKept(order.Graph, input.Ref)
            || (files.Select(file => file.LocalPath).OfType<string>().FirstOrDefault() is { } local
                && guard.Overlaps(local, PathsOf(order.Graph)));
        string[] kept =
        [
            .. plans.Where((files, i) => IsKept(order.Spec.Inputs[i], files)).SelectMany(files => files)
                .Where(file => file.SizeBytes > 0).Select(file => file.Target),
        ];
        if (kept.Length > 0)
        {
            KeptLinks.Note(workspace, kept);
        }
    }
}
