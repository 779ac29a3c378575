using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Pegasus.Planning;
using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Outputs;

/// <summary>Finds the places of the outputs of an imported workflow and its sub-workflows.</summary>
internal sealed class OutputPlanner(ImportContext context, WorkflowScope root)
{
    /// <exception cref="CampaignInvalidException">A place is unknown, or is not on this machine.</exception>
    internal OutputPlan Plan(OutputOptions options)
    {
        WorkflowOutputs top = new OutputMapper(context, root, options).Map(ResultsOf(root));
        OutputPlan plan = new([top], []);
        Dictionary<WorkflowScope, (OutputOptions, WorkflowOutputs)> planned =
            new(ReferenceEqualityComparer.Instance) { [root] = (options, top) };
        foreach (PlannedSubWorkflow sub in Enumerable.Reverse(context.SubWorkflows))
        {
            (OutputOptions inherited, WorkflowOutputs outer) = planned[sub.Outer];
            OutputOptions own = OptionsOf(sub, inherited);
            WorkflowOutputs outputs = new OutputMapper(context, sub.Inner ?? sub.Outer, own)
                .Map(sub.Inner is null ? null : ResultsOf(sub.Inner));
            outputs = sub.Inner is not null ? outputs : outputs with
            {
                Known = [.. sub.Job.Uses.Where(use => use.IsWritten && use.IsRegistered).Select(use => use.Lfn)],
            };
            AddOuterPlaces(sub, outputs, outer);
            if (sub.Inner is not null)
            {
                planned[sub.Inner] = (own, outputs);
            }

            foreach (string activity in sub.Activities)
            {
                plan.Activities[activity] = plan.Workflows.Count;
            }

            plan.Workflows.Add(outputs);
        }

        // A catalog would give each of these workflows the same file.
        string[] ambiguous =
        [
            .. planned.Keys.SelectMany(scope => scope.Workflow.Jobs).Where(job => job.WorkflowFile is null)
                .Concat(context.SubWorkflows.Where(sub => sub.Inner is null).Select(sub => sub.Job))
                .SelectMany(job => job.Uses).Where(use => use.Link == LinkType.Output).CountBy(use => use.Lfn)
                .Where(name => name.Value > 1).Select(name => name.Key),
        ];
        plan.Ambiguous.UnionWith(ambiguous);
        return context.Diagnostics.HasErrors ? throw context.Diagnostics.ToException() : plan;
    }

    private static FileUse[] ResultsOf(WorkflowScope scope) =>
    [
        .. scope.Workflow.Jobs.SelectMany(job => job.Uses).Where(use => use is { IsWritten: true, IsStagedOut: true })
            .DistinctBy(use => use.Lfn),
    ];

    // What the sub-workflow's job stages out is also an output of the enclosing workflow.
    private static void AddOuterPlaces(PlannedSubWorkflow sub, WorkflowOutputs outputs, WorkflowOutputs outer)
    {
        HashSet<string>? own = sub.Inner is null ? null : [.. ResultsOf(sub.Inner).Select(use => use.Lfn)];
        foreach (FileUse use in sub.Job.Uses
            .Where(use => use.IsWritten && (use.IsStagedOut || sub.Outer.StagedOut.Contains(use.Lfn))))
        {
            if (own?.Contains(use.Lfn) == false)
            {
                outputs.Places[use.Lfn] = [];
                outputs.Unregistered.Add(use.Lfn);
            }

            outputs.Add(use.Lfn, outer.PlacesOf(use.Lfn));
            if (!outer.Unregistered.Contains(use.Lfn))
            {
                outputs.Unregistered.Remove(use.Lfn);
            }
        }
    }

    private static OutputOptions OptionsOf(PlannedSubWorkflow sub, OutputOptions outer)
    {
        PlannerArguments given =
            new(sub.Job, Path.GetDirectoryName(sub.Outer.File)!, new Diagnostics(), placesOutputs: true);
        bool hasSameSites = !given.OutputSites.Except(outer.Sites.DefaultIfEmpty(PhysicalFile.LocalSite)).Any();
        return outer with
        {
            Sites = given.OutputSites.Count > 0 ? given.OutputSites : outer.Sites,
            Folder = given.OutputFolder ?? (hasSameSites ? outer.Folder : null),
            Map = given.OutputMap,
            RelativeFolder = Path.Join(outer.RelativeFolder, ActivityList.Fit(
                $"{Path.GetFileNameWithoutExtension(sub.Job.WorkflowFile)}_{sub.Job.Id}")),
        };
    }
}
