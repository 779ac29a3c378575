using System.Buffers;

namespace Swarm.Analysis.Findings;

/// <summary>Recognizes the error messages of common programs in their output.</summary>
internal static class OutputSignals
{
    // In order of precedence: a missing program is often followed by a missing file, and not the other way round.
    private static readonly (FailureRule Rule, string[] Phrases)[] s_signals =
    [
        (FailureRule.LineEndings, [@"$'\r'"]),
        (FailureRule.DiskFull, ["No space left on device", "Disk quota exceeded"]),
        (FailureRule.GpuMemory, ["CUDA out of memory", "CUDA_ERROR_OUT_OF_MEMORY", "CUDA error: out of memory",
            "HIP out of memory", "OOM when allocating tensor"]),
        (FailureRule.OutOfMemory, ["MemoryError", "std::bad_alloc", "Cannot allocate memory", "OutOfMemoryException",
            "cannot allocate vector of size", "out of memory", "memory exhausted"]),
        (FailureRule.OpenFiles, ["Too many open files"]),
        (FailureRule.MissingLibrary, ["error while loading shared libraries", "cannot open shared object file",
            "version `GLIBC", "version `CXXABI", "undefined symbol:"]),
        (FailureRule.MissingModule, ["ModuleNotFoundError", "ImportError", "No module named", " in @INC",
            "there is no package called", "Cannot find module", "ClassNotFoundException", "NoClassDefFoundError"]),
        (FailureRule.WrongArchitecture, ["Exec format error", "cannot execute binary file", "Illegal instruction"]),
        (FailureRule.ContainerImage, ["manifest unknown", "pull access denied", "Unable to find image",
            "Cannot connect to the Docker daemon", "OCI runtime", "container runtime"]),
        (FailureRule.CommandNotFound, ["command not found", "bad interpreter"]),
        (FailureRule.License, ["license server", "licence server", "License checkout failed", "FLEXlm"]),
        (FailureRule.Tls, ["certificate verify failed", "SSL certificate problem", "untrusted certificate",
            "x509: certificate"]),
        (FailureRule.Credentials, ["401 Unauthorized", "403 Forbidden", "Error 401", "Error 403", "error: 401",
            "error: 403", "HTTP status 401", "HTTP status 403", "ExpiredToken", "token has expired",
            "Permission denied (publickey", "Authentication failed", "access is denied"]),
        (FailureRule.Network, ["Connection refused", "Connection timed out", "Could not resolve host",
            "Name or service not known", "Temporary failure in name resolution", "Network is unreachable",
            "No route to host", "Connection reset by peer", "Failed to connect to"]),
        (FailureRule.Syntax, ["SyntaxError", "syntax error", "IndentationError", "unexpected EOF while looking for"]),
        (FailureRule.Crashed, ["Segmentation fault", "core dumped", "stack smashing detected"]),
        (FailureRule.Permission, ["Permission denied", "Read-only file system", "Operation not permitted"]),
        (FailureRule.FileNotFound, ["No such file or directory", "FileNotFoundException"]),
        (FailureRule.Usage, ["unrecognized option", "unrecognized argument", "invalid option", "unknown option",
            "illegal option", "arguments are required", "missing operand", "invalid choice:"]),
    ];

    private static readonly SearchValues<string> s_any = SearchValues.Create(
        [.. s_signals.SelectMany(signal => signal.Phrases)], StringComparison.OrdinalIgnoreCase);

    private static readonly SearchValues<string>[] s_each =
        [.. s_signals.Select(signal => SearchValues.Create(signal.Phrases, StringComparison.OrdinalIgnoreCase))];

    private static readonly SearchValues<string> s_errorWords = SearchValues.Create(
        ["error", "exception", "fatal", "panic", "failed", "cannot", "invalid", "[E::"],
        StringComparison.OrdinalIgnoreCase);

    private static readonly SearchValues<string> s_exceptionHeads = SearchValues.Create(
        ["Traceback (most recent call last)", "Exception in thread", "Unhandled exception", "Execution halted",
            "panicked at", "  File \""],
        StringComparison.Ordinal);

    private static readonly SearchValues<char> s_decoration = SearchValues.Create("-=*#_ \t\r\n");

    /// <summary>The first line with the signal of the highest precedence; null if there is none.</summary>
    internal static Diagnosis? Find(ReadOnlySpan<char> text)
    {
        Diagnosis? found = null;
        int best = s_signals.Length;
        for (int at; (at = text.IndexOfAny(s_any)) >= 0;)
        {
            int end = text[at..].IndexOf('\n') is >= 0 and int length ? at + length : text.Length;
            ReadOnlySpan<char> line = text[(text[..at].LastIndexOf('\n') + 1)..end];
            for (int i = 0; i < best && !IsWarning(line); i++)
            {
                if (line.ContainsAny(s_each[i]))
                {
                    (best, found) = (i, new Diagnosis(s_signals[i].Rule, line.ToString()));
                }
            }

            text = text[end..];
        }

        return found;
    }

    /// <summary>Whether the text has the stack trace of an unhandled exception.</summary>
    internal static bool HasStackTrace(ReadOnlySpan<char> text) => text.ContainsAny(s_exceptionHeads);

    /// <summary>The last unindented line that reads like an error; empty if there is none.</summary>
    internal static ReadOnlySpan<char> ErrorLine(ReadOnlySpan<char> text)
    {
        while (!text.IsEmpty)
        {
            int start = text.LastIndexOf('\n') + 1;
            ReadOnlySpan<char> line = text[start..];
            if (line.ContainsAny(s_errorWords) && !char.IsWhiteSpace(line[0]) && !IsWarning(line))
            {
                return line;
            }

            text = text[..Math.Max(0, start - 1)];
        }

        return [];
    }

    /// <summary>The last line that is not blank or a rule of dashes or the like; empty if there is none.</summary>
    internal static ReadOnlySpan<char> LastLine(ReadOnlySpan<char> text)
    {
        int last = text.LastIndexOfAnyExcept(s_decoration);
        if (last < 0)
        {
            return [];
        }

        text = text[(text[..last].LastIndexOf('\n') + 1)..];
        return text.IndexOf('\n') is >= 0 and int end ? text[..end] : text;
    }

    // HTSlib begins errors with "[E::" and warnings with "[W::".
    private static bool IsWarning(ReadOnlySpan<char> line) =>
        line.Contains("warning:", StringComparison.OrdinalIgnoreCase) || line.StartsWith("[W::")
        || line.TrimStart("[ ").StartsWith("warn", StringComparison.OrdinalIgnoreCase);
}
