using System.Text;
using Swarm.Cli;
using Swarm.Cli.Output;

namespace Swarm.UnitTests.Cli;

/// <summary>Runs the CLI in this process and captures its output.</summary>
internal sealed class CliRunner(params (string Name, string Value)[] variables)
{
    private readonly StringBuilder _output = new();
    private readonly StringBuilder _error = new();

    /// <summary>Its standard output.</summary>
    public string Output => _output.ToString();

    /// <summary>Its standard error.</summary>
    public string Error => _error.ToString();

    /// <summary>Interrupts it, as Ctrl-C does.</summary>
    public CancellationToken Interrupt { get; init; }

    /// <summary>Runs a command line and returns its exit code.</summary>
    public async Task<int> RunAsync(params string[] args)
    {
        Terminal terminal = new(new StringWriter(_output), new StringWriter(_error), false, false);
        using CommandHost host = new(terminal, name => variables.FirstOrDefault(pair => pair.Name == name).Value);
        return await host.RunAsync(args, TimeProvider.System, Interrupt);
    }
}
