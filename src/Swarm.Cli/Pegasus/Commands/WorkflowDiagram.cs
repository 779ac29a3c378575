using Swarm.Formats.Pegasus.Definitions;

namespace Swarm.Cli.Pegasus.Commands;

/// <summary>The jobs of an abstract workflow, and optionally its files, as a graph in DOT.</summary>
internal sealed class WorkflowDiagram
{
    private const int Colors = 12;

    private readonly Dictionary<string, (string Attributes, HashSet<string> Children)> _nodes = [];

    /// <param name="workflow">The workflow.</param>
    /// <param name="label">What a job shows: <c>label</c>, <c>xform</c>, <c>id</c>, or two with a hyphen.</param>
    /// <param name="showsFiles">Whether files are nodes.</param>
    internal WorkflowDiagram(Workflow workflow, string label, bool showsFiles)
    {
        foreach ((int index, IGrouping<string, Job> same) in workflow.Jobs.GroupBy(TransformationOf).Index())
        {
            foreach (Job job in same)
            {
                _nodes[job.Id] = ($"label={Quote(LabelOf(job, label))}, fillcolor={1 + (index % Colors)}", []);
            }
        }

        foreach ((string parent, string child, _) in workflow.Dependencies)
        {
            _nodes[parent].Children.Add(child);
        }

        foreach (var uses in workflow.Jobs.SelectMany(job => job.Uses.Select(use => (job.Id, use.Lfn, use.Link)))
            .GroupBy(use => use.Lfn))
        {
            string file = "file:" + uses.Key;
            string[] readers =
                [.. uses.Where(use => use.Link is LinkType.Input or LinkType.InOut).Select(use => use.Id)];
            if (showsFiles)
            {
                _nodes[file] = ($"label={Quote(uses.Key)}, shape=box, style=solid", [.. readers]);
            }

            foreach (var writer in uses.Where(use => use.Link is LinkType.Output or LinkType.Checkpoint))
            {
                _nodes[writer.Id].Children.UnionWith(showsFiles ? [file] : readers);
            }
        }
    }

    internal static string TransformationOf(Job job) => job.Program?.Name ?? job.WorkflowFile ?? "";

    /// <summary>Removes a job, and connects its parents to its children.</summary>
    internal void Remove(string id)
    {
        _nodes.Remove(id, out var removed);
        foreach ((_, HashSet<string> children) in _nodes.Values)
        {
            if (children.Remove(id))
            {
                children.UnionWith(removed.Children);
            }
        }
    }

    /// <summary>Removes the edges that longer paths imply.</summary>
    internal void Reduce(CancellationToken cancellationToken)
    {
        foreach ((_, HashSet<string> children) in _nodes.Values.Where(node => node.Children.Count > 1))
        {
            cancellationToken.ThrowIfCancellationRequested();
            HashSet<string> reached = [];
            Stack<string> open = new(children);
            while (open.TryPop(out string? node))
            {
                foreach (string next in _nodes[node].Children.Where(reached.Add))
                {
                    open.Push(next);
                }
            }

            children.ExceptWith(reached);
        }
    }

    /// <summary>The text, with a maximum size in inches as <c>WIDTH,HEIGHT</c> unless that is null.</summary>
    internal string ToDot(string? size) => "digraph workflow {\n" + (size is null ? "" : $"  size={Quote(size)};\n")
        + $"  node [style=filled, colorscheme=set3{Colors}];\n"
        + string.Concat(_nodes.Select(node => $"  {Quote(node.Key)} [{node.Value.Attributes}];\n"))
        + string.Concat(_nodes.SelectMany(
            node => node.Value.Children.Select(child => $"  {Quote(node.Key)} -> {Quote(child)};\n")))
        + "}\n";

    private static string LabelOf(Job job, string label) => string.Join('\n', label.Split('-').Select(one => one switch
    {
        "id" => job.Id,
        "xform" => TransformationOf(job),
        _ => job.Annotations.Metadata.GetValueOrDefault("nodeLabel") ?? TransformationOf(job),
    }).Distinct());

    private static string Quote(string text) =>
        '"' + string.Concat(text.Select(c => c switch { '"' or '\\' => $"\\{c}", '\n' => "\\n", _ => $"{c}" })) + '"';
}
