using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Swarm.Cli.Configuration;

/// <summary>Bounds a YAML document before it is loaded, because loading recurses and aliases multiply.</summary>
internal static class YamlLimits
{
    /// <summary>The maximum file size.</summary>
    internal const int MaxBytes = 1 << 20;

    /// <summary>The deepest nesting of lists and sections, with aliases expanded.</summary>
    internal const int MaxDepth = 32;

    /// <summary>The maximum number of keys, values, lists and sections, with aliases expanded.</summary>
    internal const int MaxNodes = 20_000;

    /// <summary>The maximum number of characters in keys and values, with aliases expanded.</summary>
    internal const int MaxCharacters = 4 * MaxBytes;

    /// <exception cref="HostConfigurationException">A limit is exceeded.</exception>
    /// <exception cref="YamlException">The text is not YAML.</exception>
    internal static void Require(string file, string text)
    {
        using StringReader reader = new(text);
        Parser parser = new(reader);
        Dictionary<AnchorName, (long Nodes, long Characters, int Depth)> anchors = [];
        Stack<(AnchorName Anchor, long Nodes, long Characters, int Deepest)> open = [];
        (long nodes, long characters, int deepest) = (0, 0, 0);
        while (parser.MoveNext())
        {
            ParsingEvent next = parser.Current!;
            switch (next)
            {
                case Scalar scalar:
                    (nodes, characters) = (nodes + 1, characters + scalar.Value.Length);
                    anchors[scalar.Anchor] = (1, scalar.Value.Length, 0);
                    break;
                case NodeEvent start:
                    open.Push((start.Anchor, nodes++, characters, deepest));
                    anchors.Remove(start.Anchor);
                    deepest = open.Count;
                    break;
                case SequenceEnd or MappingEnd:
                    var before = open.Pop();
                    anchors[before.Anchor] =
                        (nodes - before.Nodes, characters - before.Characters, deepest - open.Count);
                    deepest = Math.Max(deepest, before.Deepest);
                    break;
                case AnchorAlias alias:
                    var copy = anchors.TryGetValue(alias.Value, out var defined) ? defined
                        : throw new HostConfigurationException(
                            $"{file}:{next.Start.Line}: the alias '*{Model.Printable.Of(alias.Value.Value, 40)}' has "
                            + "no complete anchor before it. Put quotes around a value that starts with '*'.");
                    (nodes, characters) = (nodes + copy.Nodes, characters + copy.Characters);
                    deepest = Math.Max(deepest, open.Count + copy.Depth);
                    break;
            }

            string? excess = deepest > MaxDepth ? $"is nested more than {MaxDepth} levels deep"
                : nodes > MaxNodes ? $"has more than {MaxNodes} keys and values, with its aliases expanded"
                : characters > MaxCharacters
                ? $"has more than {MaxCharacters >> 20} MiB of text, with its aliases expanded"
                : null;
            if (excess is not null)
            {
                throw new HostConfigurationException(
                    $"{file}:{next.Start.Line}: the configuration {excess}. Simplify it.");
            }
        }
    }
}
