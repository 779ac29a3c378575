using System.Text.Json;

namespace Swarm.Lab.Nodes;

/// <summary>One line of the protocol between the runner and a node: a call, or the reply with the same id.</summary>
internal sealed record NodeMessage(long Id)
{
    /// <summary>The line with which a node begins. Anything before it comes from the user's login scripts.</summary>
    internal const string Greeting = "swarm lab node 1";

    public string? Method { get; init; }

    public JsonElement[] Arguments { get; init; } = [];

    public JsonElement? Result { get; init; }

    public string? Error { get; init; }
}
