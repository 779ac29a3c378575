namespace Swarm.Core.Primitives;

/// <summary>
/// Edits the message of a failure, which starts with the cause and ends with the program's last output.
/// </summary>
public static class FailureMessage
{
    /// <summary>Inserts text directly after the cause.</summary>
    public static string AfterCause(string message, string text)
    {
        int end = message.AsSpan().IndexOfAny(';', '\n');
        return message.Insert(end < 0 ? message.Length : end, text);
    }
}
