using System.Text;
using System.Text.Json;
using Swarm.Cli;
using Swarm.Cli.Output;
using Swarm.Sdk;

namespace Swarm.UnitTests.Cli;

/// <summary>
/// Captures the output of a command's handler, for tests that supply what it would read from an agent.
/// </summary>
internal sealed class CapturedContext
{
    private readonly StringBuilder _output = new();
    private readonly StringBuilder _error = new();

    internal Dictionary<string, string> Variables { get; } = [];

    internal string Output => _output.ToString();

    internal string Error => _error.ToString();

    internal JsonElement Json => JsonSerializer.Deserialize<JsonElement>(Output);

    /// <summary>Discards the output so far, and returns the context for the next call.</summary>
    internal CommandContext Reset(OutputForm form = OutputForm.Table)
    {
        Terminal terminal = new(new StringWriter(_output.Clear()), new StringWriter(_error.Clear()), false, false);
        return new CommandContext
        {
            Terminal = terminal,
            Form = form,
            Output = form == OutputForm.Json ? new JsonOutput(terminal.Output) : new TableOutput(terminal),
            Agent = null,
            Locator = new AgentLocator(Variables.GetValueOrDefault),
            Variable = Variables.GetValueOrDefault,
            Time = TimeProvider.System,
            Compiler = new(
                Swarm.Cli.Campaign.DotnetFolders.CreateData, Variables.GetValueOrDefault, TimeProvider.System),
        };
    }
}
