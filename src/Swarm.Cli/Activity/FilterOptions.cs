using System.CommandLine;
using Swarm.Model;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Activity;

/// <summary>The options that select activities of a campaign.</summary>
internal sealed class FilterOptions
{
    private readonly Option<string[]> _states = new("--state")
    {
        Description = $"Only activities in these states (comma-separated): {Names()}",
        HelpName = "STATE",
    };

    private readonly Option<bool> _failed = new("--failed") { Description = "Same as --state failed" };
    private readonly Option<string?> _agent =
        new("--on") { Description = "Only activities that ran or are running on this agent", HelpName = "AGENT" };
    private readonly Option<string?> _name =
        new("--name") { Description = "Only activities whose name matches (wildcards: * and ?)", HelpName = "PATTERN" };

    private readonly Option<string?> _step =
        new("--step") { Description = "Only activities of this step", HelpName = "STEP" };

    internal void AddTo(Command command)
    {
        foreach (Option option in (Option[])[_states, _failed, _agent, _name, _step])
        {
            command.Add(option);
        }
    }

    /// <exception cref="FormatException">A state is unknown.</exception>
    internal ActivityFilter Read(ParseResult parsed) => new()
    {
        States =
        [
            .. (parsed.GetValue(_states) ?? []).SelectMany(list => list.Split(',', StringSplitOptions.TrimEntries))
            .Select(StateOf),
            .. parsed.GetValue(_failed) ? [ActivityState.Failed] : Array.Empty<ActivityState>(),
        ],
        Agent = parsed.GetValue(_agent) ?? "",
        Name = parsed.GetValue(_name) ?? "",
        Step = parsed.GetValue(_step) ?? "",
    };

    private static string Names() => string.Join(", ", Enum.GetNames<ActivityState>()).ToLowerInvariant();

    private static ActivityState StateOf(string name) =>
        name.All(char.IsAsciiLetter) && Enum.TryParse(name, ignoreCase: true, out ActivityState state) ? state
        : throw new FormatException($"There is no state '{Printable.Of(name, 40)}'. Use {Names()}.");
}
