using System.Text.RegularExpressions;

namespace Swarm.Sdk.Authoring;

/// <summary>Prepares an activity of a body, so that a file name or a line is never read as code.</summary>
internal static class ItemMentions
{
    private const string PreviousFolder = "previous";

    /// <summary>Resolves the mentioned outputs, and moves the placeholders of a script into variables.</summary>
    /// <param name="spec">The activity as its author wrote it.</param>
    /// <param name="body">Its body.</param>
    /// <param name="refuse">Receives a problem and its remedy.</param>
    internal static ActivitySpec Resolve(ActivitySpec spec, Campaign body, Action<string, string> refuse)
    {
        spec = OutputMentions.Resolve(WithPrevious(spec, body), body, refuse);
        if (spec.Options.TryGetValue(Campaign.ShellOption, out string? shell))
        {
            return InScript(spec, shell, refuse);
        }

        if (spec.Arguments.SkipWhile(word => !ShellQuoting.IsPosix(word)).SkipWhile(word => word is not ['-', .., 'c'])
            .ElementAtOrDefault(1) is { } script && Placeholders.Any.IsMatch(script))
        {
            refuse("a shell would read its item as code", "use a step's Bash, which passes it as text");
        }

        return spec;
    }

    /// <summary>
    /// The variable that passes a placeholder's value: <c>SWARM_ITEM_1_NAME</c> for <c>%%1.name%%</c>.
    /// </summary>
    internal static string VariableOf(string placeholder) =>
        $"SWARM_ITEM_{placeholder.Trim('%').Replace('.', '_').ToUpperInvariant()}";

    private static ActivitySpec WithPrevious(ActivitySpec spec, Campaign body)
    {
        if (body.Scopes.Select(scope => scope.PreviousName).OfType<string>().FirstOrDefault() is not { } previous)
        {
            return spec;
        }

        DataRef.Output whole = new(previous, "");
        return spec.Arguments.Any(word => word.Contains($"/{previous}", StringComparison.Ordinal))
            && !spec.Inputs.Any(input => input.Ref == whole)
            ? spec with { Inputs = [.. spec.Inputs, new ActivityInput(whole, PreviousFolder)] }
            : spec;
    }

    private static ActivitySpec InScript(ActivitySpec spec, string shell, Action<string, string> refuse)
    {
        Dictionary<string, string> environment = new(spec.Environment, StringComparer.Ordinal);
        List<string> checks = [];
        return spec with { Arguments = [.. spec.Arguments.Select(Rewrite)], Environment = environment };

        string Rewrite(string script)
        {
            checks.Clear();
            ShellQuoting quoting = new(script);
            string text = quoting.Replace(Placeholders.Any, match => Embed(script, quoting, match), refuse);
            bool isStrict = text.StartsWith(Campaign.StrictMode, StringComparison.Ordinal);
            return text.Insert(isStrict ? Campaign.StrictMode.Length : 0, string.Concat(checks));
        }

        string Embed(string script, ShellQuoting quoting, Match match)
        {
            string variable = VariableOf(match.Value);
            environment[variable] = match.Value;
            string expansion = quoting.IsInArithmetic(match.Index)
                ? AsNumber(variable, script.AsSpan(0, match.Index), checks) : $"${{{variable}}}";
            if (ShellQuoting.IsPosix(shell) && quoting.Embed(expansion, match.Index) is { } embedded)
            {
                return embedded;
            }

            refuse(
                "its item is in a position where it cannot be passed as text",
                "that needs a POSIX shell and no quoted here-document; or pass it with .Env(...)");
            return match.Value;
        }
    }

    // Arithmetic evaluates names and runs their subscripts. So it gets a copy of the item that is unset, and ends the
    // script, if the item has a name. Letters may continue a number, as in 0xff or 16#ff.
    private static string AsNumber(string variable, ReadOnlySpan<char> codeBefore, List<string> checks)
    {
        string number = $"swarm_number_{checks.Count + 1}";
        string begun = codeBefore is [.., var last] && (last == '#' || char.IsAsciiLetterOrDigit(last)) ? "0" : "";
        checks.Add($"case \" {begun}${variable}\" in *[!0-9A-Za-z#.\\ +*/-]*|*[.\\ +*/-][A-Za-z]*) ;; "
            + $"*) {number}=${variable} ;; esac; ");
        return $"${{{number}?the script calculates with an item that is not a number}}";
    }
}
