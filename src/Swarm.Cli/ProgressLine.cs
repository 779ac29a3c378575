using Swarm.Model;

namespace Swarm.Cli;

/// <summary>Shows the state of a run on standard error: in place on a terminal, and otherwise now and then.</summary>
internal sealed class ProgressLine(CommandContext context) : IDisposable
{
    private const string Erase = "\r\e[K";

    private readonly TimeSpan _interval = TimeSpan.FromSeconds(context.Terminal.IsInteractive ? 0.2 : 15);
    private readonly Lock _gate = new();
    private long _shownAt = context.Time.GetTimestamp();
    private bool _isShown;

    internal void Update(string state)
    {
        lock (_gate)
        {
            if (context.Time.GetElapsedTime(_shownAt) < _interval)
            {
                return;
            }

            if (!context.Terminal.IsInteractive)
            {
                WriteMessage(state);
                return;
            }

            (_shownAt, _isShown) = (context.Time.GetTimestamp(), true);
            context.Terminal.Error.Write(
                Erase + Printable.Of(state, Math.Max(20, context.Terminal.Console.Profile.Width - 2)));
        }
    }

    internal void WriteMessage(string line)
    {
        lock (_gate)
        {
            Dispose();
            _shownAt = context.Time.GetTimestamp();
            context.Terminal.WriteMessage(Printable.Of(line, 1000));
        }
    }

    /// <summary>Erases the state.</summary>
    public void Dispose()
    {
        context.Terminal.Error.Write(_isShown ? Erase : "");
        _isShown = false;
    }
}
