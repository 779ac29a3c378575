namespace Swarm.Plugins;

/// <summary>The verified owner of the campaign for which a mover acts.</summary>
/// <param name="Name">The user's name; empty if the owner is not verified.</param>
/// <param name="Groups">The user's groups.</param>
public sealed record DataOwner(string Name, IReadOnlyList<string> Groups)
{
    /// <summary>The group of the users who get no access to an agent's account.</summary>
    internal const string Sandboxed = "sandboxed";

    /// <summary>An owner who is not verified, and may use no credentials.</summary>
    public static DataOwner Anonymous { get; } = new("", []);

    /// <summary>The owner as messages name it.</summary>
    public override string ToString() => Name.Length > 0 ? $"user {Name}" : "an unverified owner";
}
