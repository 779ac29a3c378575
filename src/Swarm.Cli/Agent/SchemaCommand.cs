using System.CommandLine;
using Swarm.Cli.Configuration;
using Swarm.Sdk;

namespace Swarm.Cli.Agent;

/// <summary><c>swarm agent schema</c>: prints the JSON Schema of an agent's configuration.</summary>
internal static class SchemaCommand
{
    internal static Command Create(CommandBinder binder) => binder.Bind(
        new Command("schema", "Print the JSON Schema of an agent's YAML file, for editors"),
        _ => AgentHost.Options,
        async (options, context, token) =>
        {
            await context.Terminal.Output.WriteLineAsync(SettingsSchema.Of(options), token);
            return ExitCode.Done;
        });
}
