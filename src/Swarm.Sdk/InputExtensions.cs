namespace Swarm.Sdk;

/// <summary>Marks inputs as read-only or writable, as in <c>.Reads("hpc://genome".ReadOnly())</c>.</summary>
public static class InputExtensions
{
    /// <summary>A reference as an input that is never modified, and so is shared instead of copied.</summary>
    public static Input ReadOnly(this string reference) => new Input(reference).ReadOnly();

    /// <summary>An output as an input that is never modified, and so is shared instead of copied.</summary>
    public static Input ReadOnly(this Output output) => Input.FromOutput(output).ReadOnly();

    /// <summary>A reference as an input of which the activity gets a private copy to change or delete.</summary>
    public static Input Writable(this string reference) => new Input(reference).Writable();
}
