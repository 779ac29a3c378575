using System.Collections.ObjectModel;
using Swarm.Formats.Pegasus.Definitions;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>One use of a workflow, as the campaign itself or as a sub-workflow.</summary>
/// <param name="Workflow">The workflow.</param>
/// <param name="File">Its full path.</param>
/// <param name="Catalogs">The catalogs that it sees.</param>
internal sealed record WorkflowScope(Workflow Workflow, string File, CatalogSet Catalogs)
{
    /// <summary>The enclosing workflow; null for none.</summary>
    internal WorkflowScope? Parent { get; init; }

    /// <summary>What follows the names of its activities: the ids of the enclosing sub-workflow jobs.</summary>
    internal string Suffix { get; init; } = "";

    /// <summary>The sites that its planner options name; empty for all.</summary>
    internal IReadOnlyList<string> Sites { get; init; } = [];

    /// <summary>The files that the enclosing job reads.</summary>
    internal IReadOnlyDictionary<string, FileSource> Inputs { get; init; } =
        ReadOnlyDictionary<string, FileSource>.Empty;

    /// <summary>See <see cref="JobLinks.Upstream"/>.</summary>
    internal Func<string, FileSource?> Upstream { get; init; } = _ => null;

    /// <summary>The files that the enclosing job stages out.</summary>
    internal IReadOnlySet<string> StagedOut { get; init; } = ReadOnlySet<string>.Empty;

    /// <summary>The activity that its first jobs wait for; null for none.</summary>
    internal string? Start { get; init; }

    /// <summary>The error hooks of this and the enclosing sub-workflows, which run for each job that fails.</summary>
    internal IReadOnlyList<Hook> ErrorHooks { get; init; } = [];

    internal string RootName => Parent?.RootName ?? Workflow.Name;

    /// <summary>The profiles of a job that sets none.</summary>
    internal Profiles Defaults => Workflow.Annotations.Profiles.Over(Catalogs.Defaults);

    /// <summary>This scope and the enclosing ones.</summary>
    internal IEnumerable<WorkflowScope> Ancestry => Parent is null ? [this] : Parent.Ancestry.Prepend(this);
}
