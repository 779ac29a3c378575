using System.Diagnostics;
using System.Runtime.Loader;
using Swarm.Sdk.Functions.Code;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Hosting;

/// <summary>Prints a function's exception, and last the line that becomes the failure's message.</summary>
internal static class ExceptionReport
{
    private const string FileHint = " A function gets only the files that it takes, captures or names in a string.";
    private const int MaxMessageLength = 1000;
    private const int MaxReportLength = 16_000;

    private static readonly string[] s_ownFrames =
        ["at Swarm.Sdk.Functions.", "at System.Reflection.", "at System.RuntimeMethodHandle.", "at InvokeStub_"];

    /// <param name="failure">The exception.</param>
    /// <param name="item">The item of a map that the function was called with; null for none.</param>
    /// <param name="error">Standard error.</param>
    internal static void Write(Exception failure, object? item, TextWriter error)
    {
        while (failure is AggregateException or TypeInitializationException && failure.InnerException is { } cause)
        {
            failure = cause;
        }

        // The frames below the last one of the user's are the host's.
        string[] lines = failure.ToString().Split('\n');
        int end = Array.FindLastIndex(
            lines, line => !IsOwn(line) && !line.TrimStart().StartsWith("at System.", StringComparison.Ordinal));
        lines = [.. lines.Take(end + 1).Where(line => !IsOwn(line)).Select(line => Shorten(line, MaxMessageLength))];
        error.WriteLine(Shorten(string.Join('\n', lines), MaxReportLength));
        if (item is not null)
        {
            error.WriteLine($"   for the item {Printable.Of(TextOf(item), 200)}");
        }

        WriteProperties(failure, error);
        string message = Printable.Of(failure.Message.ReplaceLineEndings(" "), MaxMessageLength);
        message += failure is DirectoryNotFoundException or FileNotFoundException { FileName: ['/', ..] }
            ? FileHint : "";
        Type type = failure.GetType();
        string? name = type.IsGenericType ? type.Name : type.FullName;
        error.WriteLine($"{FunctionCalls.Threw}{name}{PlaceOf(failure)}: {message}");
    }

    private static void WriteProperties(Exception failure, TextWriter error)
    {
        string properties = "null";
        try
        {
            properties = ExceptionProperties.Write(failure);
        }
        catch (Exception unfit) when (unfit is not OutOfMemoryException)
        {
            error.WriteLine($"An awaiting program gets no InnerException: {Printable.Of(unfit.Message, 300)}");
        }

        error.WriteLine($"{FunctionCalls.ThrewWith}{properties}");
    }

    // The frames are at the end.
    private static string Shorten(string text, int maxLength) =>
        text.Length <= maxLength ? text : $"{text[..(maxLength / 2)]} … {text[^(maxLength / 2)..]}";

    private static string TextOf(object item)
    {
        try
        {
            return ExportRedactor.Text($"{item}");
        }
        catch (InvalidOperationException)
        {
            // It holds a future, which has no text.
            return item.GetType().Name;
        }
    }

    private static bool IsOwn(string line) =>
        s_ownFrames.Any(frame => line.TrimStart().StartsWith(frame, StringComparison.Ordinal));

    // The innermost line of the campaign, even if a library has thrown.
    private static string PlaceOf(Exception failure) => new StackTrace(failure, fNeedFileInfo: true).GetFrames()
        .Where(frame => frame.GetFileName() is not null && frame.GetMethod()?.Module.Assembly is { } assembly
            && CodeBundle.IsOwn(assembly) && AssemblyLoadContext.GetLoadContext(assembly) is CodeContext)
        .Select(frame => $" in {Path.GetFileName(frame.GetFileName())}:{frame.GetFileLineNumber()}").FirstOrDefault("");
}
