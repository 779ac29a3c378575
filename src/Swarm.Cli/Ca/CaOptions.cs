using System.CommandLine;
using System.CommandLine.Parsing;
using Swarm.Agent.Security.Certificates;
using Swarm.Cli.Output;
using Swarm.Model;

namespace Swarm.Cli.Ca;

/// <summary>Options, parsers and formatting shared by the <c>swarm ca</c> commands.</summary>
internal static class CaOptions
{
    private static readonly TimeSpan s_longest = TimeSpan.FromDays(3650);

    /// <summary><c>--folder</c>.</summary>
    internal static Option<string?> Folder() => new("--folder")
    {
        Description = "CA folder (default: $XDG_DATA_HOME/swarm/ca, else ~/.local/share/swarm/ca)",
        HelpName = "DIR",
    };

    /// <summary><c>--by</c>.</summary>
    internal static Option<string?> By() => new("--by")
    {
        Description = "Issuing agent on this host; it needs an issuer grant",
        HelpName = "AGENT",
    };

    /// <summary><c>--group</c>.</summary>
    internal static Option<string[]> Group() => new("--group")
    {
        Description = "Add the user to a group, for use in 'allow' rules (repeatable)",
        HelpName = "GROUP",
    };

    /// <summary>An option whose value is a duration such as <c>15m</c>.</summary>
    internal static Option<TimeSpan> Span(string name, string description, TimeSpan? byDefault = null) => new(name)
    {
        Description = description,
        HelpName = "15m|2h|7d",
        DefaultValueFactory = byDefault is { } span ? _ => span : null,
        CustomParser = Read,
    };

    /// <summary>Validates agent, user and group names.</summary>
    /// <exception cref="FormatException">A name is invalid.</exception>
    internal static void RequireNames(params IEnumerable<string?> names)
    {
        if (names.FirstOrDefault(
            candidate => candidate is not null && !AgentId.TryParse(candidate, out _)) is { } wrong)
        {
            throw new FormatException(
                $"'{Printable.Of(wrong)}' is not a valid name: use 1 to {AgentId.MaxLength} of a-z, 0-9, '-' and '_'.");
        }
    }

    /// <summary>Formats the kind of a certificate or token.</summary>
    internal static Cell Of(PrincipalKind kind) => Cell.Of(kind.ToString().ToLowerInvariant());

    private static TimeSpan Read(ArgumentResult argument)
    {
        string text = argument.Tokens[0].Value;
        if (DurationParser.Read(text) is { } span && span > TimeSpan.Zero && span <= s_longest)
        {
            return span;
        }

        argument.AddError($"'{text}' is not a valid duration: use {DurationParser.Forms}, up to 3650d.");
        return default;
    }
}
