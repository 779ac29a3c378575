using System.Text;
using Swarm.Cli.Output;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Campaign;

/// <summary>Passes on what a campaign program prints, unchanged, between the command's own lines.</summary>
/// <remarks>
/// Whole lines are written at once. On a terminal, an unfinished line such as a prompt follows when the program pauses.
/// While the command follows a campaign, that line is a row of the live display instead, so that nothing splits it.
/// </remarks>
internal sealed class ProgramOutput(CommandContext context) : IDisposable
{
    private const int BufferBytes = 16 * 1024;
    private const int MaxUnfinishedLength = 1 << 20;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private readonly ProgressLine _uploads = new(context);
    private readonly List<Source> _sources = [];
    private TaskCompletionSource _summary = Completed();
    private bool _isHeld;

    private Terminal Terminal => context.Terminal;

    /// <summary>Passes on one of the program's streams until it ends.</summary>
    /// <param name="from">The stream, in the encoding of the console.</param>
    /// <param name="isError">Whether it is the program's standard error.</param>
    /// <param name="onText">Gets each piece that was read.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    internal async Task ForwardAsync(
        StreamReader from, bool isError, Action<string> onText, CancellationToken cancellationToken)
    {
        Source source = new(context.Form == OutputForm.Table && (!isError || Terminal.HasOneScreen));
        lock (_gate)
        {
            _sources.Add(source);
        }

        // The reader itself would wait for more after a read that fills its buffer.
        Decoder decoder = from.CurrentEncoding.GetDecoder();
        byte[] bytes = new byte[BufferBytes];
        char[] characters = new char[from.CurrentEncoding.GetMaxCharCount(BufferBytes)];
        int count;
        do
        {
            Task<int> read = from.BaseStream.ReadAsync(bytes, cancellationToken).AsTask();
            await ShowUnfinishedAsync(source, read, cancellationToken);
            count = await read;
            string text = new(characters, 0, decoder.GetChars(bytes, 0, count, characters, 0, flush: count == 0));
            onText(text);
            lock (_gate)
            {
                source.Unwritten += text;
            }

            while (!TryWriteLines(source))
            {
                await _summary.Task.WaitAsync(cancellationToken);
            }
        }
        while (count > 0);
    }

    /// <summary>Writes and ends the unfinished lines, after the summary if one is due.</summary>
    internal async Task FinishAsync(CancellationToken cancellationToken)
    {
        await _summary.Task.WaitAsync(cancellationToken);
        Finish();
    }

    /// <summary>Keeps unfinished lines back until <see cref="Release"/>, so that no message splits them.</summary>
    internal void BeginCampaign()
    {
        lock (_gate)
        {
            _summary = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    /// <summary>Keeps everything back, so that the program's last values follow the summary and stay in view.</summary>
    internal void Hold()
    {
        lock (_gate)
        {
            _isHeld = true;
        }
    }

    /// <summary>Writes what was kept back, once the campaign's summary is written.</summary>
    internal void Release()
    {
        lock (_gate)
        {
            _isHeld = false;
            _summary.TrySetResult();
        }
    }

    /// <summary>Writes what was read and is still kept back, as after Ctrl-C.</summary>
    public void Dispose()
    {
        Finish();
        Release();
        _uploads.Dispose();
    }

    private static TaskCompletionSource Completed()
    {
        TaskCompletionSource completed = new();
        completed.SetResult();
        return completed;
    }

    private async Task ShowUnfinishedAsync(Source source, Task read, CancellationToken cancellationToken)
    {
        while (source is { IsOnScreen: true, Unwritten.Length: > 0 }
            && await Task.WhenAny(read, Task.Delay(s_pause, context.Time, cancellationToken)) != read
            && await Task.WhenAny(read, _summary.Task) != read)
        {
            cancellationToken.ThrowIfCancellationRequested();
            lock (_gate)
            {
                if (_summary.Task.IsCompleted)
                {
                    Write(source, source.Unwritten.Length);
                }
            }
        }
    }

    private bool TryWriteLines(Source source)
    {
        lock (_gate)
        {
            if (_isHeld)
            {
                return false;
            }

            RemoveUploadReports(source);
            int lines = source.Unwritten.LastIndexOf('\n') + 1;
            Write(source, source.Unwritten.Length - lines > MaxUnfinishedLength ? source.Unwritten.Length : lines);
            return true;
        }
    }

    // A report can follow an unfinished line of the program.
    private void RemoveUploadReports(Source source)
    {
        int start = 0;
        while ((start = source.Unwritten.IndexOf(UploadProgress.Mark, start, StringComparison.Ordinal)) >= 0
            && source.Unwritten.IndexOf('\n', start) is >= 0 and int end)
        {
            if (UploadProgress.Read(source.Unwritten[start..end]) is not var (sent, total))
            {
                start = end;
                continue;
            }

            source.Unwritten = source.Unwritten.Remove(start, end + 1 - start);
            Terminal.EndLine();
            UploadBar.Show(_uploads, sent, total);
        }
    }

    private void Write(Source source, int length)
    {
        string text = source.Unwritten[..length];
        source.Unwritten = source.Unwritten[length..];
        Terminal.UnfinishedLine = _sources.Find(one => one is { IsOnScreen: true, Unwritten.Length: > 0 })?.Unwritten;
        if (length == 0)
        {
            return;
        }

        _uploads.Dispose();
        if (source.IsOnScreen)
        {
            Terminal.Print(text);
        }
        else
        {
            Terminal.WriteMessage(text.EndsWith('\n') ? text[..^1] : text);
        }
    }

    private void Finish()
    {
        lock (_gate)
        {
            foreach (Source source in _sources)
            {
                Write(source, source.Unwritten.Length);
                Terminal.EndLine();
            }
        }
    }

    // A stream that is not on the screen goes to standard error in whole lines, which a reader may share with JSON.
    private sealed class Source(bool isOnScreen)
    {
        internal bool IsOnScreen => isOnScreen;

        internal string Unwritten { get; set; } = "";
    }
}
