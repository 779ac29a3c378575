using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Runtime.ExceptionServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Swarm.Model;
using Swarm.Plugins.Function;

/// <summary>
/// A .NET startup hook that calls one method of a program instead of its <c>Main</c>. The runtime requires this name
/// and the global namespace. Its assembly is copied alone, so it uses only constants of other Swarm assemblies.
/// </summary>
[RequiresUnreferencedCode("It loads the program.")]
[RequiresDynamicCode("It serializes any result.")]
internal static class StartupHook
{
    private const string ResultFile = "result.json";
    private const int UsageExitCode = 2;
    private const int MaxMessageLength = 1000;

    // The values of tuples are fields.
    private static readonly JsonSerializerOptions s_json =
        new() { IncludeFields = true, NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals };

    /// <summary>Calls the method that the environment names, and exits.</summary>
    public static void Initialize()
    {
        if (Environment.GetEnvironmentVariable(FunctionPlugin.MethodVariable) is not null)
        {
            Call(Environment.GetCommandLineArgs());
        }
    }

    /// <summary>The same for a program and the method's arguments.</summary>
    [DoesNotReturn]
    internal static int Call(string[] commandLine)
    {
        string name = Environment.GetEnvironmentVariable(FunctionPlugin.MethodVariable)!;
        Environment.SetEnvironmentVariable(FunctionPlugin.MethodVariable, null);
        int code = 1;
        try
        {
            code = Run(Path.GetFullPath(commandLine[0]), name, commandLine[1..]);
        }
        catch (Exception failure)
        {
            StackFrame? frame = new StackTrace(failure, fNeedFileInfo: true).GetFrames()
                .FirstOrDefault(one => one.GetFileName() is not null);
            string place =
                frame is null ? "" : $" in {Path.GetFileName(frame.GetFileName())}:{frame.GetFileLineNumber()}";
            Console.Error.WriteLine(failure);
            string message = string.Concat(failure.Message.Take(MaxMessageLength)).ReplaceLineEndings(" ");
            Console.Error.WriteLine($"{FunctionCalls.Threw}{failure.GetType()}{place}: {message}");
        }

        Environment.Exit(code);
        throw new UnreachableException();
    }

    private static int Run(string program, string name, string[] arguments)
    {
        int dot = name.LastIndexOf('.');
        MethodInfo[] methods =
        [
            .. StaticMethodsOf(Assembly.LoadFrom(program), name[..dot])
                .Where(method => method.Name == name[(dot + 1)..] && Takes(method, arguments.Length))
                .GroupBy(method => method.GetParameters().Length).MinBy(same => same.Key)?.ToArray() ?? [],
        ];
        if (methods.Length != 1)
        {
            Console.Error.WriteLine(
                $"there are {methods.Length} static methods '{name}' with {arguments.Length} parameters in {program}");
            return UsageExitCode;
        }

        object?[] values =
        [
            .. methods[0].GetParameters().Select(
                (parameter, i) => i < arguments.Length ? Parse(arguments[i], parameter.ParameterType) : Type.Missing),
        ];
        object? result = TaskOf(methods[0].Invoke(null, BindingFlags.DoNotWrapExceptions, null, values, null));
        if (result is Task task)
        {
            // Blocking is safe here, and the runtime does not support asynchronous hooks.
            ((IAsyncResult)task).AsyncWaitHandle.WaitOne();
            if (task.Exception?.InnerException is { } failure)
            {
                ExceptionDispatchInfo.Throw(failure);
            }

            result = task.GetType().GetProperty("Result")?.GetValue(task);
        }

        if (methods[0].ReturnType != typeof(void))
        {
            // Another function's result may be an input of this name.
            File.Delete(ResultFile);
            File.WriteAllText(ResultFile, JsonSerializer.Serialize(result, s_json) + "\n");
        }

        return 0;
    }

    // Without throwOnError, a class whose dependency is missing would look absent.
    private static MethodInfo[] StaticMethodsOf(Assembly program, string type)
    {
        try
        {
            return program.GetType(type, throwOnError: true)!
                .GetMethods(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic);
        }
        catch (Exception absent) when (absent is TypeLoadException or ArgumentException)
        {
            return [];
        }
    }

    private static bool Takes(MethodInfo method, int count) => method.GetParameters() is var parameters
        && parameters.Length >= count && parameters.Skip(count).All(parameter => parameter.IsOptional);

    private static object? Parse(string text, Type type) => (Nullable.GetUnderlyingType(type) ?? type) switch
    {
        { IsEnum: true } named => Enum.Parse(named, text),
        var plain when plain == typeof(object) || plain.IsAssignableTo(typeof(IConvertible)) =>
            Convert.ChangeType(text, plain, CultureInfo.InvariantCulture),
        _ => JsonSerializer.Deserialize(text, type, s_json),
    };

    // Only a task can be waited for here.
    private static object? TaskOf(object? result) =>
        result is ValueTask
        || (result?.GetType() is { IsGenericType: true } type && type.GetGenericTypeDefinition() == typeof(ValueTask<>))
            ? result.GetType().GetMethod(nameof(ValueTask.AsTask))!.Invoke(result, null) : result;
}
