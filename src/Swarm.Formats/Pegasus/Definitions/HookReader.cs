using System.Text;
using System.Text.RegularExpressions;
using Swarm.Formats.Yaml;

namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>Reads the key <c>hooks</c>.</summary>
internal static partial class HookReader
{
    internal static IReadOnlyList<Hook> Read(YamlSection owner)
    {
        if (owner.Section("hooks") is not { } hooks)
        {
            return [];
        }

        Hook[] read = [.. hooks.Sections("shell").Select(ReadOne).OfType<Hook>()];
        hooks.ReportUnread();
        return read;
    }

    private static Hook? ReadOne(YamlSection hook)
    {
        Diagnostics diagnostics = hook.File.Diagnostics;
        string? on = hook.RequiredText("_on");
        string? command = hook.RequiredText("cmd");
        hook.ReportUnread();
        HookEvents? events = on switch
        {
            null or "never" => HookEvents.None,
            "start" => HookEvents.Start,
            "success" => HookEvents.Success,
            "error" => HookEvents.Error,
            "end" => HookEvents.End,
            "all" => HookEvents.All,
            _ => null,
        };
        if (events is null)
        {
            diagnostics.Error(
                hook.PositionOf("_on"), $"'_on' is {Diagnostics.Quote(on!)}",
                "write never, start, error, success, end or all");
        }

        if (events is null or HookEvents.None || command is null)
        {
            return null;
        }

        if (Split(command) is not { Count: > 0 } words)
        {
            diagnostics.Warn(
                hook.PositionOf("cmd"), "a hook is ignored: its command is blank or has an unclosed quote");
            return null;
        }

        return new Hook(events.Value, words, hook.At);
    }

    // Pegasus splits the command by quoting rules and starts no shell, so ';' and '$' are plain text.
    private static List<string>? Split(string command)
    {
        List<string> words = [];
        StringBuilder? word = null;
        foreach (Match part in Part().Matches(command + " "))
        {
            if (part.Value is "'" or "\"")
            {
                return null;
            }

            if (!char.IsWhiteSpace(part.Value[0]))
            {
                (word ??= new StringBuilder()).Append(part.Value[0] switch
                {
                    '\'' => part.Value[1..^1],
                    '"' => Escape().Replace(part.Value[1..^1], "$1"),
                    '\\' => part.Value[1..],
                    _ => part.Value,
                });
            }
            else if (word is not null)
            {
                words.Add(word.ToString());
                word = null;
            }
        }

        return word is null ? words : null;
    }

    [GeneratedRegex("""'[^']*'|"(?>\\.|[^"\\])*"|\\.|[^\s'"\\]+|.""", RegexOptions.Singleline)]
    private static partial Regex Part();

    [GeneratedRegex("""\\(["\\])""")]
    private static partial Regex Escape();
}
