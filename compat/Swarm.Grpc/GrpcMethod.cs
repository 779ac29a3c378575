using System.Diagnostics.CodeAnalysis;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;

namespace Swarm.Grpc;

/// <summary>A service method bound from its protobuf descriptor, in place of a generated stub.</summary>
/// <typeparam name="TRequest">The request type.</typeparam>
/// <typeparam name="TResponse">The response type.</typeparam>
[Obsolete("Use the stubs that Grpc.Tools generates.", DiagnosticId = "SWARM0002")]
public sealed class GrpcMethod<TRequest, TResponse>
    where TRequest : class, IMessage<TRequest>
    where TResponse : class, IMessage<TResponse>
{
    private GrpcMethod(MethodDescriptor descriptor, GrpcMessageGuard guard)
    {
        Descriptor = descriptor;
        Path = $"/{descriptor.Service.FullName}/{descriptor.Name}";
        Kind = (descriptor.IsClientStreaming, descriptor.IsServerStreaming) switch
        {
            (false, false) => GrpcMethodKind.Unary,
            (false, true) => GrpcMethodKind.ServerStreaming,
            (true, false) => GrpcMethodKind.ClientStreaming,
            (true, true) => GrpcMethodKind.Duplex,
        };

        // All kinds are the same on the wire. Binding as a stream defers reading the request until authorisation has
        // passed.
        Official = new Method<TRequest, TResponse>(
            MethodType.DuplexStreaming,
            descriptor.Service.FullName,
            descriptor.Name,
            MessageMarshaller.Create<TRequest>(descriptor.InputType, guard),
            MessageMarshaller.Create<TResponse>(descriptor.OutputType, guard));
    }

    /// <summary>The method's protobuf descriptor.</summary>
    public MethodDescriptor Descriptor { get; }

    /// <summary>The HTTP path of the method: <c>/package.Service/Method</c>.</summary>
    public string Path { get; }

    /// <summary>Which sides stream.</summary>
    public GrpcMethodKind Kind { get; }

    internal Method<TRequest, TResponse> Official { get; }

    /// <summary>Finds a method in its service's descriptor.</summary>
    /// <param name="service">The generated descriptor, as in <c>PeerReflection.Descriptor.Services[0]</c>.</param>
    /// <param name="name">The method's short name in the <c>.proto</c> file.</param>
    /// <param name="guard">Validates every received request or response before it is parsed.</param>
    /// <exception cref="ArgumentException">
    /// The service has no such method, or its messages differ from the type arguments.
    /// </exception>
    [SuppressMessage("Design", "CA1000", Justification = "The two messages are what a caller must name anyway.")]
    public static GrpcMethod<TRequest, TResponse> From(
        ServiceDescriptor service, string name, GrpcMessageGuard guard)
    {
        MethodDescriptor method = service.FindMethodByName(name)
            ?? throw new ArgumentException($"Service {service.FullName} has no method {name}.", nameof(name));

        if (method.InputType.ClrType != typeof(TRequest) || method.OutputType.ClrType != typeof(TResponse))
        {
            throw new ArgumentException(
                $"{service.FullName}.{name} takes {method.InputType.Name} and answers {method.OutputType.Name}, " +
                $"not {typeof(TRequest).Name} and {typeof(TResponse).Name}.",
                nameof(name));
        }

        return new GrpcMethod<TRequest, TResponse>(method, guard);
    }

    /// <summary>The method's path.</summary>
    public override string ToString() => Path;

    internal void Require(bool fits, string operation)
    {
        if (!fits)
        {
            throw new ArgumentException($"{Path} is a {Kind} method, which {operation} does not support.");
        }
    }
}
