namespace Swarm.Agent.Pilots;

/// <summary>Generates the script that starts this program as a pilot. The CLI implements it.</summary>
public interface IPilotProgram
{
    /// <summary>The words that start this program.</summary>
    IReadOnlyList<string> Command => ["swarm"];

    /// <summary>A <c>/bin/sh</c> script that enrols a pilot, runs it and cleans up.</summary>
    string ScriptOf(PilotStart start);
}
