using System.Text;
using Swarm.Analysis.Traces;
using Swarm.Dashboard.Display;

namespace Swarm.Dashboard.Graphs;

/// <summary>Writes a diagram in the languages of Graphviz and Mermaid. Names appear only as escaped labels.</summary>
public static class DiagramText
{
    private const int MaxLabelLength = 1000;

    public static string Dot(Diagram diagram, CampaignTrace trace)
    {
        StringBuilder text = new();
        text.AppendLine($"digraph \"{EscapeDot(trace.Name)}\" {{").AppendLine("  rankdir=LR;")
            .AppendLine("  node [shape=box, style=\"rounded,filled\", fontname=\"Helvetica\"];");
        foreach ((int index, Diagram.Node node) in diagram.Nodes.Index())
        {
            StateStyle state = StateOf(node, trace);
            text.AppendLine(
                $"  n{index} [label=\"{EscapeDot(LabelOf(node))}\", fillcolor=\"{state.Fill}\", "
                + $"color=\"{state.Stroke}\", class=\"{state.Key}\"];");
        }

        foreach ((int from, int to) in diagram.Edges)
        {
            text.AppendLine($"  n{from} -> n{to};");
        }

        return text.AppendLine("}").ToString();
    }

    public static string Mermaid(Diagram diagram, CampaignTrace trace)
    {
        StringBuilder text = new("flowchart LR\n");
        StateStyle[] states = [.. diagram.Nodes.Select(node => StateOf(node, trace))];
        foreach ((int index, Diagram.Node node) in diagram.Nodes.Index())
        {
            text.AppendLine($"  n{index}[\"{EscapeMermaid(LabelOf(node))}\"]:::{states[index].Key}");
        }

        foreach ((int from, int to) in diagram.Edges)
        {
            text.AppendLine($"  n{from} --> n{to}");
        }

        foreach (StateStyle state in states.Distinct())
        {
            text.AppendLine($"  classDef {state.Key} fill:{state.Fill},stroke:{state.Stroke},color:#1a2030");
        }

        return text.ToString();
    }

    /// <summary>The state that represents a node's activities.</summary>
    public static StateStyle StateOf(Diagram.Node node, CampaignTrace trace) => node.IsGroup
        ? StateCounts.Of(node.Members.Select(index => trace.Activities[index])).Overall
        : StateStyle.Of(trace.Activities[node.Members[0]].State);

    private static string LabelOf(Diagram.Node node) =>
        node.IsGroup ? $"{node.Label} ({Format.Number(node.Members.Count)})" : node.Label;

    // Graphviz also expands HTML entities in plain labels.
    private static string EscapeDot(string label) =>
        Printable.Of(label, MaxLabelLength).Replace("\\", "\\\\").Replace("\"", "\\\"").Replace("&", "&amp;");

    // Mermaid reads HTML, Markdown and directives inside labels, so all other ASCII symbols become entity codes.
    private static string EscapeMermaid(string label) => string.Concat(Printable.Of(label, MaxLabelLength).Select(
        one => !char.IsAscii(one) || char.IsAsciiLetterOrDigit(one) || " -.,/()".Contains(one)
            ? one.ToString() : $"#{(int)one};"));
}
