namespace Swarm.Sdk;

/// <summary>Marks references like inputs, as in <c>.Reads("hpc://genome".ReadOnly())</c>.</summary>
public static class InputExtensions
{
    /// <summary>A reference as an input that is never modified, and so is shared instead of copied.</summary>
    public static Input ReadOnly(this string reference) => new Input(reference).ReadOnly();

    /// <summary>An output as an input that is never modified, and so is shared instead of copied.</summary>
    public static Input ReadOnly(this Output output) => Input.FromOutput(output).ReadOnly();

    /// <summary>A reference as an input of which the activity gets a private copy to change or delete.</summary>
    public static Input Writable(this string reference) => new Input(reference).Writable();

    /// <summary>A reference as an input that is staged under another name; see <see cref="Input.As"/>.</summary>
    public static Input As(this string reference, string name) => new(reference, name);

    /// <summary>An output's reference as an input that may be missing; see <see cref="Input.IfCompleted"/>.</summary>
    public static Input IfCompleted(this string reference) => new Input(reference).IfCompleted();
}
