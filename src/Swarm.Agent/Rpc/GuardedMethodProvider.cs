using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Grpc.AspNetCore.Server.Model;
using Grpc.Core;
using Swarm.Protocol.Rpc;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Swarm.Agent.Rpc;

/// <summary>
/// Binds the methods of a generated service like the default provider of Grpc.AspNetCore, but with the marshallers of
/// <see cref="GuardedMethod"/>. It is the only provider registered, so no mapped method can miss the guard.
/// </summary>
/// <typeparam name="TService">A class derived from a generated service base class.</typeparam>
internal sealed class GuardedMethodProvider<
    [DynamicallyAccessedMembers(PublicConstructors | PublicMethods | NonPublicMethods)] TService>
    : IServiceMethodProvider<TService>
    where TService : class
{
    /// <inheritdoc/>
    public void OnServiceMethodDiscovery(ServiceMethodProviderContext<TService> context)
    {
        BindServiceMethodAttribute generated = typeof(TService).GetCustomAttribute<BindServiceMethodAttribute>()
            ?? throw new InvalidOperationException($"{typeof(TService)} has no generated gRPC base class.");
        MethodInfo bind = generated.BindType.GetMethod(
            generated.BindMethodName, [typeof(ServiceBinderBase), typeof(TService)])!;

        // Without an instance the generated code passes null handlers; the instance is resolved for each call.
        bind.Invoke(null, [new Binder(context), null]);
    }

    private sealed class Binder(ServiceMethodProviderContext<TService> context) : ServiceBinderBase
    {
        public override void AddMethod<TRequest, TResponse>(
            Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse>? handler)
        {
            UnaryServerMethod<TService, TRequest, TResponse> typed =
                Handler<UnaryServerMethod<TService, TRequest, TResponse>>(method);
            context.AddUnaryMethod(Untyped.Of(GuardedMethod.Of(method)), [], (service, request, call) =>
                Untyped.ReplyAsync(typed(service, (TRequest)request, call)));
        }

        public override void AddMethod<TRequest, TResponse>(
            Method<TRequest, TResponse> method, ServerStreamingServerMethod<TRequest, TResponse>? handler)
        {
            ServerStreamingServerMethod<TService, TRequest, TResponse> typed =
                Handler<ServerStreamingServerMethod<TService, TRequest, TResponse>>(method);
            context.AddServerStreamingMethod(Untyped.Of(GuardedMethod.Of(method)), [], (service, request, to, call) =>
                typed(service, (TRequest)request, new Untyped.Writer<TResponse>(to), call));
        }

        public override void AddMethod<TRequest, TResponse>(
            Method<TRequest, TResponse> method, ClientStreamingServerMethod<TRequest, TResponse>? handler)
        {
            ClientStreamingServerMethod<TService, TRequest, TResponse> typed =
                Handler<ClientStreamingServerMethod<TService, TRequest, TResponse>>(method);
            context.AddClientStreamingMethod(Untyped.Of(GuardedMethod.Of(method)), [], (service, from, call) =>
                Untyped.ReplyAsync(typed(service, new Untyped.Reader<TRequest>(from), call)));
        }

        public override void AddMethod<TRequest, TResponse>(
            Method<TRequest, TResponse> method, DuplexStreamingServerMethod<TRequest, TResponse>? handler)
        {
            DuplexStreamingServerMethod<TService, TRequest, TResponse> typed =
                Handler<DuplexStreamingServerMethod<TService, TRequest, TResponse>>(method);
            context.AddDuplexStreamingMethod(Untyped.Of(GuardedMethod.Of(method)), [], (service, from, to, call) =>
                typed(service, new Untyped.Reader<TRequest>(from), new Untyped.Writer<TResponse>(to), call));
        }

        // An open delegate: its first parameter is the service instance.
        private static TDelegate Handler<TDelegate>(IMethod method)
            where TDelegate : Delegate => typeof(TService).GetMethod(method.Name)!.CreateDelegate<TDelegate>();
    }
}
