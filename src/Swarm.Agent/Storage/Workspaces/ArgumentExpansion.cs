using System.Text;
using System.Text.RegularExpressions;
using Swarm.Plugins;

namespace Swarm.Agent.Storage.Workspaces;

/// <summary>
/// Expands references in arguments to paths: <c>@agentdir</c>, <c>@workingdir</c>, <c>@outputdir</c> and the exact text
/// of declared inputs. A reference must start the argument or follow '=', and must end it or precede '/'.
/// </summary>
internal sealed partial class ArgumentExpansion
{
    private readonly List<Substitution> _substitutions;

    internal ArgumentExpansion(Workspace workspace, IReadOnlyList<StagedInput> inputs)
    {
        _substitutions =
        [
            new Substitution("@agentdir", workspace.AgentDir, workspace.AgentDir),
            new Substitution("@workingdir", workspace.WorkingDir, workspace.WorkingDir),
            new Substitution("@outputdir", workspace.OutputDir, workspace.OutputDir),
        ];
        IReadOnlyList<ActivityInput> declared = workspace.Order.Spec.Inputs;
        for (int i = 0; i < inputs.Count; i++)
        {
            Declare(declared[i], inputs[i], workspace.WorkingDir);
        }

        // One reference may be a prefix of another, so the longest match wins.
        _substitutions.Sort((left, right) => right.Text.Length.CompareTo(left.Text.Length));
    }

    [GeneratedRegex("#sha256=[0-9A-Fa-f]{64}")]
    private static partial Regex Digests { get; }

    /// <summary>Lower-cases the digests in a text, as parsed references do.</summary>
    internal static string Normalize(string text) =>
        Digests.Replace(text, digest => digest.Value.ToLowerInvariant());

    internal string Expand(string argument)
    {
        string normal = Normalize(argument);
        StringBuilder? expanded = null;
        int copied = 0;
        for (int at = 0; at >= 0 && at < argument.Length; at = After(argument, at))
        {
            if (Match(normal, at) is { } substitution)
            {
                int end = at + substitution.Text.Length;
                expanded ??= new StringBuilder();
                expanded.Append(argument, copied, at - copied)
                    .Append(end < argument.Length ? substitution.AsPrefix : substitution.Exact);
                copied = at = end;
            }
        }

        return expanded?.Append(argument, copied, argument.Length - copied).ToString() ?? argument;
    }

    private static int After(string argument, int at)
    {
        int equals = at < argument.Length ? argument.IndexOf('=', at) : -1;
        return equals < 0 ? -1 : equals + 1;
    }

    private Substitution? Match(string argument, int at)
    {
        foreach (Substitution substitution in _substitutions)
        {
            int end = at + substitution.Text.Length;
            if (string.CompareOrdinal(argument, at, substitution.Text, 0, substitution.Text.Length) == 0
                && (end == argument.Length || argument[end] == '/'))
            {
                return substitution;
            }
        }

        return null;
    }

    private void Declare(ActivityInput input, StagedInput staged, string workingDir)
    {
        if (input.Ref is DataRef.Output { Path.Length: 0 } whole)
        {
            string folder = Path.Combine(workingDir, input.Name);
            _substitutions.Add(
                new Substitution(whole.ToString(), staged.Paths.Count == 1 ? staged.Paths[0] : folder, folder));
        }
        else if (input.Ref.ToString() is { } text && text != input.Name)
        {
            // A bundled file under its own name needs no expansion.
            string path = Path.Combine(workingDir, input.Name);
            _substitutions.Add(new Substitution(text, path, path));
        }
    }

    /// <summary>A reference and its expansions when it stands alone and when '/' follows.</summary>
    private sealed record Substitution(string Text, string Exact, string AsPrefix);
}
