namespace Swarm.Cli.Pegasus.Commands;

/// <summary>One of Pegasus' commands.</summary>
/// <param name="Name">Its name, without <c>pegasus-</c>.</param>
/// <param name="Operand">Its operand in the help.</param>
/// <param name="Options">Its options, as <see cref="ToolArguments"/> takes them.</param>
/// <param name="RunAsync">Its work, which throws if it fails.</param>
internal sealed record Tool(
    string Name, string Operand, string Options, Func<ToolArguments, CommandContext, CancellationToken, Task> RunAsync);
