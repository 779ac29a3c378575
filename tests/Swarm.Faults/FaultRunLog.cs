using Xunit;

namespace Swarm.Faults;

/// <summary>The log of a run, saved if the run fails.</summary>
internal sealed class FaultRunLog(TimeProvider time) : ITestOutputHelper
{
    private readonly List<string> _lines = [];

    internal IReadOnlyList<string> Lines => _lines;

    string ITestOutputHelper.Output => string.Join('\n', _lines);

    void ITestOutputHelper.Write(string message) => WriteLine(message);

    void ITestOutputHelper.Write(string format, params object[] args) => WriteLine(format, args);

    public void WriteLine(string message) => _lines.Add(message);

    public void WriteLine(string format, params object[] args) => WriteLine(string.Format(format, args));

    /// <summary>Writes a line with a timestamp, for comparison with the daemons' logs.</summary>
    internal void Write(string text) => WriteLine($"{time.GetUtcNow():HH:mm:ss.fff} {text}");
}
