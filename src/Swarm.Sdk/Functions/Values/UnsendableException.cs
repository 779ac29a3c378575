namespace Swarm.Sdk.Functions.Values;

/// <summary>A value would not arrive as it is.</summary>
internal sealed class UnsendableException(string reason, string remedy, Exception? inner = null)
    : Exception($"{reason}; {remedy}", inner)
{
    internal string Reason => reason;

    internal string Remedy => remedy;

    /// <summary>Whether the reason names the variable already.</summary>
    internal bool IsNamed { get; init; }
}
