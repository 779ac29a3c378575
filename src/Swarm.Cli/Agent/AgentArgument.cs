using System.CommandLine;

namespace Swarm.Cli.Agent;

/// <summary>The argument that names one agent.</summary>
internal static class AgentArgument
{
    internal static Argument<string?> Create() => new("NAME")
    {
        Description = "Agent name; defaults to the first agent on this machine",
        Arity = ArgumentArity.ZeroOrOne,
    };
}
