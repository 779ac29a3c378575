namespace Swarm.Cli.Help;

/// <summary>The rows under one heading of a command's help.</summary>
internal sealed record HelpSection(string Heading, IReadOnlyList<HelpRow> Rows);
