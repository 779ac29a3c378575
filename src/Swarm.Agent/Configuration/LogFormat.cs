namespace Swarm.Agent.Configuration;

/// <summary>The format of an agent's log.</summary>
public enum LogFormat
{
    /// <summary>One line of text for each event.</summary>
    Text,

    /// <summary>One JSON object for each event, on one line.</summary>
    Json,
}
