namespace Swarm.Agent.Configuration;

/// <summary>A secret that the activities of some owners may ask for by name.</summary>
public sealed record SecretOptions
{
    /// <summary>The name that activities use. Its first entry that lists the owner applies. Required.</summary>
    public string Name { get; init; } = "";

    /// <summary>The file with its value on one line, readable by its owner only. Required.</summary>
    public string File { get; init; } = "";

    /// <summary>Who may use it: user names, <c>@GROUP</c>, or <c>*</c> for every user. Required.</summary>
    public IReadOnlyList<string> Owners { get; init; } = [];
}
