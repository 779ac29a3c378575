using System.Text;
using Spectre.Console;

namespace Swarm.Cli.Output;

/// <summary>A command's standard streams: data goes to standard output, and messages to standard error.</summary>
internal sealed class Terminal
{
    private const int PipeWidth = 10_000;

    // A pipe takes this much in one piece. The console's own writer would split a line after 256 characters.
    private const int AtomicWriteBytes = 4096;

    private readonly bool _hasColors;
    private readonly Lazy<IAnsiConsole> _console;
    private readonly StringBuilder _line = new();
    private readonly Lock _gate = new();
    private bool _isInLine;

    /// <summary>Creates a terminal over two writers. It does not touch the console of this process yet.</summary>
    /// <param name="output">Standard output.</param>
    /// <param name="error">Standard error.</param>
    /// <param name="isInteractive">Whether standard output is a terminal.</param>
    /// <param name="hasColors">Whether to use colours.</param>
    internal Terminal(TextWriter output, TextWriter error, bool isInteractive, bool hasColors)
    {
        Output = output;
        Error = error;
        IsInteractive = isInteractive;
        _hasColors = isInteractive && hasColors;
        _console = new Lazy<IAnsiConsole>(CreateConsole);
    }

    /// <summary>Standard output, for data.</summary>
    internal TextWriter Output { get; }

    /// <summary>Standard error, for messages.</summary>
    internal TextWriter Error { get; }

    /// <summary>Standard input, for secrets that must not appear on a command line.</summary>
    internal TextReader Input { get => field ?? System.Console.In; init; }

    /// <summary>Draws on standard output.</summary>
    internal IAnsiConsole Console => _console.Value;

    /// <summary>Whether standard output is a terminal.</summary>
    internal bool IsInteractive { get; }

    /// <summary>Whether standard output is a terminal, and standard error too.</summary>
    internal bool HasOneScreen => IsInteractive && !System.Console.IsErrorRedirected;

    /// <summary>Whether a person sees the messages and can answer them.</summary>
    internal bool CanAsk => HasOneScreen && !System.Console.IsInputRedirected;

    /// <summary>Whether a live display is being drawn, above which messages have to appear.</summary>
    internal bool HasLiveDisplay { get; set; }

    /// <summary>A line that a program has begun, which a live display shows as its first row; null for none.</summary>
    internal string? UnfinishedLine { get; set; }

    /// <summary>The terminal of this process.</summary>
    internal static Terminal OfProcess(Func<string, string?> variable) => new(
        !System.Console.IsOutputRedirected ? System.Console.Out : TextWriter.Synchronized(
            new StreamWriter(System.Console.OpenStandardOutput(), System.Console.OutputEncoding, AtomicWriteBytes)
            {
                AutoFlush = true,
            }),
        System.Console.Error,
        isInteractive: !System.Console.IsOutputRedirected && variable("TERM") is not "dumb",
        hasColors: string.IsNullOrEmpty(variable("NO_COLOR")));

    /// <summary>The style of a tone.</summary>
    internal static Style StyleOf(Tone tone) => tone switch
    {
        Tone.Good => new Style(Color.Green),
        Tone.Bad => new Style(Color.Red),
        Tone.Busy => new Style(Color.Blue),
        Tone.Faint => new Style(Color.Grey),
        Tone.Strong => new Style(decoration: Decoration.Bold),
        _ => Style.Plain,
    };

    /// <summary>Reads and trims a line of standard input. The console's own read would ignore Ctrl-C.</summary>
    internal async Task<string> ReadLineAsync(CancellationToken cancellationToken) =>
        (await Task.Run(Input.ReadLine, cancellationToken).WaitAsync(cancellationToken))?.Trim() ?? "";

    /// <summary>Writes one line to standard error.</summary>
    internal void WriteMessage(string line)
    {
        lock (_gate)
        {
            EndLine();

            // A live display would draw over a line that it does not know of.
            if (HasLiveDisplay && HasOneScreen)
            {
                Console.Write(new LiveMessage(line));
                return;
            }

            Error.WriteLine(line);
            Error.Flush();
        }
    }

    /// <summary>Writes a program's text to standard output as it is, above a live display if there is one.</summary>
    internal void Print(string text)
    {
        lock (_gate)
        {
            bool endsLine = text.EndsWith('\n');
            if (HasLiveDisplay)
            {
                Console.Write(new LiveMessage(endsLine ? text[..^1] : text));
                return;
            }

            Output.Write(text);
            Output.Flush();
            _isInLine = !endsLine;
        }
    }

    /// <summary>Ends a line that <see cref="Print"/> left unfinished, so that nothing continues or erases it.</summary>
    internal void EndLine()
    {
        lock (_gate)
        {
            if (_isInLine)
            {
                Print("\n");
                _isInLine = false;
            }
        }
    }

    /// <summary>Writes lines on standard error.</summary>
    internal void WriteMessage(IEnumerable<string> lines)
    {
        foreach (string line in lines)
        {
            WriteMessage(line);
        }
    }

    /// <summary>Writes warnings from an agent or the SDK, which are sentences without a full stop.</summary>
    internal void Warn(IEnumerable<string> warnings) =>
        WriteMessage(warnings.Select(warning => $"Warning: {Model.Printable.Of(warning, 1000)}."));

    /// <summary>Adds data with a tone to the line that <see cref="WriteLine"/> ends.</summary>
    internal void Append(string text, Tone tone) =>
        _line.Append(_hasColors && tone != Tone.Plain ? $"\e[{CodeOf(tone)}m{text}\e[0m" : text);

    /// <summary>Writes a line of data in one piece, because a campaign's program prints to the same stream.</summary>
    internal void WriteLine(string text, Tone tone)
    {
        Append(text, tone);
        Output.WriteLine(_line.ToString());
        _line.Clear();
    }

    /// <summary>
    /// Writes the rest of a line, which a terminal gets broken at spaces. A suggested command stays one line, so that
    /// it can be copied.
    /// </summary>
    /// <param name="text">The text.</param>
    /// <param name="tone">Its tone.</param>
    /// <param name="indent">The column at which it begins.</param>
    internal void WriteWrapped(string text, Tone tone, int indent = 0) => WriteLine(
        !IsInteractive || text.AsSpan().Count("swarm ") > text.AsSpan().Count("the swarm ") ? text
            : string.Join("\n".PadRight(indent + 1), TextWidth.Wrap(text, Console.Profile.Width - indent)),
        tone);

    private IAnsiConsole CreateConsole()
    {
        IAnsiConsole console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Ansi = IsInteractive ? AnsiSupport.Yes : AnsiSupport.No,
            ColorSystem = _hasColors ? ColorSystemSupport.Detect : ColorSystemSupport.NoColors,
            Interactive = IsInteractive ? InteractionSupport.Yes : InteractionSupport.No,
            Out = new AnsiConsoleOutput(Output),
        });
        if (!IsInteractive)
        {
            console.Profile.Width = PipeWidth;
        }

        return console;
    }

    private static int CodeOf(Tone tone) => tone switch
    {
        Tone.Good => 32,
        Tone.Bad => 31,
        Tone.Busy => 34,
        Tone.Faint => 90,
        _ => 1,
    };
}
