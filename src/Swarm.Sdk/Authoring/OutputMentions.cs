using System.Text.RegularExpressions;

namespace Swarm.Sdk.Authoring;

/// <summary>Finds the outputs of other activities that are mentioned in a command line: each is an input too.</summary>
internal static partial class OutputMentions
{
    private const string Prefix = "activity://";
    private const string EncodedPrefix = "activity:///";

    /// <summary>The text of a reference that one mention covers completely, whatever its path contains.</summary>
    internal static string TextOf(DataRef.Output output) => PlainPath().IsMatch(output.Path) ? output.ToString()
        : $"{EncodedPrefix}{Uri.EscapeDataString(output.Activity)}/"
            + string.Join('/', output.Path.Split('/').Select(Uri.EscapeDataString));

    /// <summary>Adds the mentioned outputs to the inputs, and rewrites the mentions as agents expect them.</summary>
    /// <param name="spec">The activity as its author wrote it.</param>
    /// <param name="campaign">The activity's campaign.</param>
    /// <param name="refuse">Receives a problem and its remedy.</param>
    internal static ActivitySpec Resolve(ActivitySpec spec, Campaign campaign, Action<string, string> refuse)
    {
        if (!spec.Arguments.Concat(spec.Options.Values).Concat(spec.Environment.Values)
            .Any(text => text.Contains(Prefix, StringComparison.Ordinal)))
        {
            return spec;
        }

        foreach (Match match in spec.Environment.Values.SelectMany(value => AnyMention().Matches(value)))
        {
            RefuseOutOfPlace(match.Value, refuse);
        }

        spec = spec with { Options = spec.Options.ToDictionary(pair => pair.Key, pair => Decode(pair.Value)) };
        try
        {
            return spec.Options.TryGetValue(Campaign.ShellOption, out string? shell)
                ? InShellLine(spec, shell, campaign, refuse) : InArguments(spec, refuse);
        }
        catch (FormatException bad)
        {
            refuse(bad.Message, "name a file or folder that the other activity writes");
            return spec;
        }
    }

    // The agent replaces a reference where an argument begins or right after a '='.
    private static ActivitySpec InArguments(ActivitySpec spec, Action<string, string> refuse)
    {
        List<ActivityInput> inputs = [.. spec.Inputs];
        foreach (string argument in spec.Arguments)
        {
            foreach (Match match in AnyMention().Matches(argument))
            {
                if (match.Index > 0 && argument[match.Index - 1] != '=')
                {
                    RefuseOutOfPlace(match.Value, refuse);
                }

                Read(InputFor(match.Value, argument[match.Index..], spec), inputs);
            }
        }

        return spec with { Arguments = [.. spec.Arguments.Select(Decode)], Inputs = inputs };
    }

    private static DataRef.Output InputFor(string mention, string rest, ActivitySpec spec)
    {
        // A script's reference appears in the arguments unencoded.
        string text = mention.StartsWith(EncodedPrefix, StringComparison.Ordinal) ? Decode(mention)
            : spec.Inputs.Select(input => input.Ref.ToString())
                .FirstOrDefault(read => read == rest, mention);

        // Release 0.1.0 read the folder above a name that begins with a special character. Such campaigns keep their
        // bytes, unless the file is an input at that path already, or an optional one: then they failed.
        string plain = Mention().Match(text).Value;
        bool readsAbove = plain.Length < text.Length && text[plain.Length] == '/'
            && !spec.Inputs.Any(input => input.Ref is DataRef.Output read
                && (read.Path == input.Name || input.IsIfCompleted) && read.ToString() == text);
        return (DataRef.Output)DataRef.Parse(readsAbove ? plain : text);
    }

    // Each name goes into a variable, so the shell never parses a file name as code.
    private static ActivitySpec InShellLine(
        ActivitySpec spec, string shell, Campaign campaign, Action<string, string> refuse)
    {
        List<ActivityInput> inputs = [.. spec.Inputs];
        Dictionary<string, string> environment = new(spec.Environment, StringComparer.Ordinal);
        Dictionary<string, string> variables = new(StringComparer.Ordinal);
        string[] lines = [.. spec.Arguments.Select(Rewrite)];
        return spec with { Arguments = lines, Inputs = inputs, Environment = environment };

        string Rewrite(string line)
        {
            // Folders first: they bring the files in them.
            foreach (DataRef.Output mention in AnyMention().Matches(line)
                .Select(match => (DataRef.Output)DataRef.Parse(match.Value)).OrderBy(mention => mention.Path.Length))
            {
                Read(mention, inputs);
            }

            ShellQuoting quoting = new(line);
            return quoting.Replace(AnyMention(), Embed, refuse);

            string Embed(Match match)
            {
                DataRef.Output mention = (DataRef.Output)DataRef.Parse(match.Value);
                bool continues = line.AsSpan(match.Index + match.Length).StartsWith('/');
                string path = PathOf(mention, Read(mention, inputs), continues, campaign);
                string expansion = "${SWARM_WORKINGDIR}" + (path.Length == 0 ? "" : $"/${{{VariableFor(path)}}}");
                if (ShellQuoting.IsPosix(shell) && quoting.Embed(expansion, match.Index) is { } embedded)
                {
                    return embedded;
                }

                refuse(
                    $"'{Printable.Of(mention.ToString())}' is in a position where it cannot be replaced by a path",
                    "that needs a POSIX shell and no quoted here-document; or .Reads(...) it and use its name in the "
                    + "working directory");
                return match.Value;
            }
        }

        string VariableFor(string path)
        {
            if (!variables.TryGetValue(path, out string? name))
            {
                variables[path] = name = $"SWARM_INPUT_{variables.Count + 1}";
                environment[name] = path;
            }

            return name;
        }
    }

    // The path below the working directory. As in an argument, a whole output means its only file or folder.
    private static string PathOf(DataRef.Output mention, ActivityInput input, bool continues, Campaign campaign)
    {
        string path = RefPath.Join(input.Name, mention.Path[((DataRef.Output)input.Ref).Path.Length..].TrimStart('/'));
        if (path.Length > 0 || continues
            || campaign.Find(mention.Activity)?.Draft is not { OutputPatterns.Count: 0 } producer)
        {
            return path;
        }

        string[] names =
        [
            .. OutputFolder.OutputsOf(producer).Append(producer.StandardOutput)
                .Append(producer.StandardError).OfType<string>()
                .Select(output => Campaign.Read(output)?.BaseName ?? "").Distinct(),
        ];
        return names is [{ } only] ? only : "";
    }

    private static ActivityInput Read(DataRef.Output mention, List<ActivityInput> inputs)
    {
        ActivityInput? input = inputs.Find(input => input.Ref is DataRef.Output read
            && read.Activity == mention.Activity && RefPath.IsWithin(mention.Path, read.Path));
        if (input is null)
        {
            // The command gets a path, so a name that is taken can move to a folder of its own.
            string name = mention.BaseName;
            bool isTaken = name.Length > 0 && inputs.Exists(other => other.Name == name);
            inputs.Add(input = new ActivityInput(mention, isTaken ? $"input-{inputs.Count + 1}/{name}" : name));
        }

        return input;
    }

    private static void RefuseOutOfPlace(string mention, Action<string, string> refuse) => refuse(
        $"'{Printable.Of(Decode(mention))}' is in a position where it cannot be replaced by a path",
        "put it at the start of an argument or after a '=', or .Reads(...) it and use its name in the working "
        + "directory");

    private static string Decode(string text) => AnyMention().Replace(text, match =>
        match.Value.StartsWith(EncodedPrefix, StringComparison.Ordinal)
            && match.Value[EncodedPrefix.Length..].Split('/', 2) is [{ } activity, { } path]
            ? $"{Prefix}{activity}/{Uri.UnescapeDataString(path)}" : match.Value);

    /// <summary>
    /// A mention ends where a path in a command line usually does: at a blank, a quote, or punctuation.
    /// </summary>
    [GeneratedRegex(@"activity://[A-Za-z0-9%._~-]+(/[A-Za-z0-9%._~@+-]+)*")]
    private static partial Regex Mention();

    /// <summary>The same, or one with a percent-encoded path.</summary>
    [GeneratedRegex(@"activity:///?[A-Za-z0-9%._~-]+(/[A-Za-z0-9%._~@+-]+)*")]
    private static partial Regex AnyMention();

    [GeneratedRegex(@"\A[A-Za-z0-9%._~@+/-]*\z")]
    private static partial Regex PlainPath();
}
