namespace Swarm.Cli.Pegasus.Documents;

/// <summary>One Pegasus property, and the folder against which a path in its value is resolved.</summary>
internal sealed record Property(string Key, string Value, Position At, string Folder);
